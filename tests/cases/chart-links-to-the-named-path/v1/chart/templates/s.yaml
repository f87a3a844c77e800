apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  compatibility: {{ .Values.level }}
  schema: {{ .Files.Get .Values.file | toJson }}
