apiVersion: v1
kind: Service
metadata:
  name: {{ include "schema-registrar.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "schema-registrar.selector" . | nindent 4 }}
  ports:
  - name: metrics
    port: {{ .Values.service.port }}
    targetPort: metrics
  {{- if (.Values.webhook).enabled }}
  - name: webhook
    port: 443
    targetPort: webhook
  {{- end }}
