{{- range $name, $read := .Values.reads }}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
spec:
  pods:
    selector:
      matchLabels: {app: {{ quote $.Release.Name }}}
    current:
      matchLabels: {schema-hash: {{ include "invoicing.schemaHash" $ }}}
    minReadySeconds: {{ $.Values.minReadySeconds }}
  {{- include "invoicing.reads" (list $ $read) | nindent 2 }}
{{- end }}
