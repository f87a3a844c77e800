# One breaking change. Copy both fingerprints from the Compatible condition of the rejection.
# It permits no other change. Remove it afterwards, because access rules may deny a leftover block.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: quotes-value
spec:
  override:
    fingerprint: "3:sha256:NEW"
    replacesFingerprint: "3:sha256:LATEST"
    reason: The topic is empty and has no consumers yet.
  schema: |
    {"type": "record", "namespace": "shop", "name": "Quote", "fields": [{"name": "id", "type": "long"}]}
