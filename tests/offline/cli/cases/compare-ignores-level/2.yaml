apiVersion: schemaregistrar.dev/v1alpha1
kind: SubjectConfig
metadata: {name: case-4}
spec:
  compatibility: FULL
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata: {name: case-4}
spec:
  schema: |
    {"type": "record", "name": "Box", "fields": [{"name": "id", "type": "string"}]}
