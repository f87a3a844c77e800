apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  schema: {{ .Values.text | trimPrefix "text: '" | trimSuffix "'\n" | toJson }}
