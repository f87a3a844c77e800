# Settings besides the level, for Confluent.
# Deleting this resource makes the subject inherit them again.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SubjectConfig
metadata:
  name: profiles-value
spec:
  compatibility: FULL
  compatibilityPolicy: LENIENT
  normalize: true
  defaultMetadata:
    properties: {owner: shop}
  deletionPolicy: Reset
