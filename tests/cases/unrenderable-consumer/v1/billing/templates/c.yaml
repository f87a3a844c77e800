apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: billing
spec:
  subject: parcels-value
  contact: {{ required "set a team" .Values.team }}
  schema: '{"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}, {"name": "note", "type": "string"}]}'
