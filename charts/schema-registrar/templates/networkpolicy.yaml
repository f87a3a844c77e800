{{- if (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "schema-registrar.selector" . | nindent 6 }}
  policyTypes: [Ingress{{ if .Values.networkPolicy.egress }}, Egress{{ end }}]
  ingress:
  - ports: [{port: metrics}]
    from: {{ .Values.networkPolicy.metricsFrom | default list | toJson }}
  {{- if (.Values.webhook).enabled }}
  - ports: [{port: webhook}]
    from: {{ .Values.networkPolicy.webhookFrom | default list | toJson }}
  {{- end }}
  {{- with .Values.networkPolicy.egress }}
  egress: {{ toJson . }}
  {{- end }}
{{- end }}
