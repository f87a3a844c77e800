{{- if (.Values.monitoring).serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "schema-registrar.selector" . | nindent 6 }}
  endpoints:
  - port: metrics
    # Keeps the namespace label of registry resources.
    honorLabels: true
{{- end }}
{{- if (.Values.monitoring).alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/alerts.yaml" | replace `job="schema-registrar"` (printf "job=%q" (include "schema-registrar.fullname" .)) | nindent 2 }}
{{- end }}
{{- if (.Values.monitoring).dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
    grafana_dashboard: "1"
data:
  schema-registrar.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
