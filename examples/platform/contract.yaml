# A data contract. Metadata needs Confluent 7.4.
# Rules need Confluent Enterprise or Cloud.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: receipts-value
spec:
  metadata:
    properties: {owner: billing}
  ruleSet:
    domainRules:
      - {name: hasId, kind: CONDITION, mode: WRITE, type: CEL, expr: "size(message.id) > 0"}
  schema: |
    {"type": "record", "namespace": "shop", "name": "Receipt", "fields": [{"name": "id", "type": "string"}]}
