# The compatibility level of orders-value: new readers must be able to read old data.
# Without its own level, a subject uses the global one. Deleting this resource keeps the level.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SubjectConfig
metadata:
  name: orders-value
spec:
  compatibility: BACKWARD
