apiVersion: schemaregistrar.dev/v1alpha1
kind: SubjectConfig
metadata:
  name: parcels-value
spec:
  compatibility: FULL
