apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  compatibility: FULL
  schemaFrom: {configMapKeyRef: {name: texts, key: parcel.avsc}}
