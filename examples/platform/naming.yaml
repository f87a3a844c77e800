# A subject named after its topic and record, in a context.
# The result is ":.staging:events-shop.Click".
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: staging
spec:
  urls: ["http://localhost:8081"]
  context: staging
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: click
spec:
  registryRef: {name: staging}
  subjectNaming: {strategy: TOPIC_RECORD_NAME, topic: events}
  schema: |
    {"type": "record", "namespace": "shop", "name": "Click", "fields": [{"name": "id", "type": "string"}]}
