# The subject that the consumer in invoicing.yaml reads.
# If you rename user_id here and keep it as an alias, the change is held until that consumer is updated.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: signups-value
spec:
  schema: |
    {"type": "record", "name": "Signup", "fields": [
      {"name": "id", "type": "string"},
      {"name": "user_id", "type": "string", "default": ""},
      {"name": "campaign", "type": ["null", "string"], "default": null}
    ]}
