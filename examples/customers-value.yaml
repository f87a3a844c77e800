# A JSON Schema. Every registry supports draft 7; some reject newer drafts.
# Changing key order or indentation registers no version.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: customers-value
spec:
  schemaType: JSON
  schema: |
    {
      "$schema": "http://json-schema.org/draft-07/schema#",
      "title": "Customer",
      "type": "object",
      "properties": {
        "id": {"type": "string"},
        "email": {"type": "string", "format": "email"}
      },
      "required": ["id"]
    }
