apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: orders-value
spec:
  compatibility: BACKWARD
  schema: |
    {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]}
