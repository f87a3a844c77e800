apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  schema: |
    {"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}, {"name": "note", "type": "string"}]}
