apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: money
spec:
  schema: |
    {"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "long"}]}
