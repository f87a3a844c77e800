apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: billing
spec:
  subject: parcels-value
  enforcement: Block
  schema: '{"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}, {"name": "note", "type": "string"}]}'
