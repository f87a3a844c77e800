# A schema and its level, changed in one commit. The level is set first, so NONE lets a breaking change in.
# Restore a non-transitive level afterwards: a transitive one would also check the versions before the break.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SubjectConfig
metadata:
  name: shipments-value
spec:
  compatibility: FULL_TRANSITIVE
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: shipments-value
spec:
  schema: |
    {
      "type": "record",
      "name": "Shipment",
      "namespace": "com.example.shop",
      "fields": [
        {"name": "orderId", "type": "string"},
        {"name": "weight", "type": "string"}
      ]
    }
