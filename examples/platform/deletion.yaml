# Deleting this resource soft-deletes its subject; the ids still resolve.
# While the resource exists, a deleted version is registered again.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: previews-value
spec:
  deletionPolicy: SoftDelete
  driftPolicy: Revert
  schema: |
    {"type": "record", "namespace": "shop", "name": "Preview", "fields": [{"name": "id", "type": "string"}]}
