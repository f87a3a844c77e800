apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: ${PREFIX}-parcels
spec:
  compatibility: ${LEVEL}
  schema: |
    {"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}, {"name": "note", "type": "string"}, {"name": "count", "type": "int", "default": 0}]}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: default
spec:
  urls: ["${REGISTRY_URL}"]
