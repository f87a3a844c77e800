apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: {{ .Release.Name }}
spec:
  registryRef: {{ toJson .Values.registryRef }}
  subject: {{ quote .Values.subject }}
  # Stay Ready after a rollback to an earlier version.
  readyWhen: Registered
  schema: {{ .Files.Get .Values.file | required (printf "the chart has no file %s" .Values.file) | toJson }}
