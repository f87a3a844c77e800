# Adopts a subject that already has versions. By default (IfLatest) the schema must be its latest version.
# With Update, a new schema becomes the next version if the level allows it.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: invoices-value
spec:
  adoption: Update
  schema: |
    {
      "type": "record",
      "name": "Invoice",
      "namespace": "com.example.shop",
      "fields": [
        {"name": "number", "type": "string"},
        {"name": "total", "type": "long"}
      ]
    }
