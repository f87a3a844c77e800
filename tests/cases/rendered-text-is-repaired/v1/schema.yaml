apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: receipts-value
spec:
  schemaFrom:
    configMapKeyRef: {name: schemas, key: receipt.avsc}
