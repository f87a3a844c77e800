apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  compatibility: {{ .Values.level }}
  schema: |
    {"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "{{ .Values.kind }}"}, {"name": "note", "type": "string"}]}
