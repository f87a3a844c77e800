{{- range $name, $read := .Values.reads }}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
spec:
  enforcement: Block
  {{- include "invoicing.reads" (list $ $read) | nindent 2 }}
{{- end }}
