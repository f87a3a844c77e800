# One connection for the cluster, with a global level.
# Namespaces labelled team=shop may manage the subjects that start with "shop.".
apiVersion: schemaregistrar.dev/v1alpha1
kind: ClusterSchemaRegistry
metadata:
  name: main
spec:
  urls: ["http://localhost:8081"]
  global: {compatibility: BACKWARD}
  resetRemovedSettings: true
  access:
    - namespaceSelector: {matchLabels: {team: shop}}
      subjects: ["shop.*"]
      allow:
        levels: [BACKWARD, FULL]
        deletionPolicies: [SoftDelete]
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: shop.carts-value
spec:
  registryRef: {kind: ClusterSchemaRegistry, name: main}
  schema: |
    {"type": "record", "namespace": "shop", "name": "Cart", "fields": [{"name": "id", "type": "string"}]}
