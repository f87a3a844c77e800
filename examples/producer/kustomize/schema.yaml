apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: checkout
spec:
  subject: receipts-value
  # Stay Ready after a revert to an earlier version.
  readyWhen: Registered
  schemaFrom:
    configMapKeyRef: {name: checkout-schemas, key: receipt.avsc}
