# An application that reads two fields of signups-value, and holds any change that would break it.
# The chart in invoicing/ builds such a resource from a schema file.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: invoicing
spec:
  subject: signups-value
  contact: "#team-billing"
  schema: |
    {"type": "record", "name": "Signup", "fields": [
      {"name": "id", "type": "string"},
      {"name": "user_id", "type": "string", "default": ""}
    ]}
