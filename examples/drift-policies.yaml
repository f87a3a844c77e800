# Policies for a newer version from another client. Report (default) stalls the Schema; Ignore accepts the version,
# for producers that auto-register; Revert makes this schema the latest again, if the registry supports that.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: clicks-value
spec:
  driftPolicy: Ignore
  schema: |
    {
      "type": "record",
      "name": "Click",
      "namespace": "com.example.web",
      "fields": [
        {"name": "page", "type": "string"},
        {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}
      ]
    }
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: prices-value
spec:
  driftPolicy: Revert
  schema: |
    {
      "type": "record",
      "name": "Price",
      "namespace": "com.example.shop",
      "fields": [
        {"name": "sku", "type": "string"},
        {"name": "cents", "type": "long"}
      ]
    }
