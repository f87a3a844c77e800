apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: reviews-value
spec:
  schemaFrom:
    configMapKeyRef: {name: schemas, key: review.avsc}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: stock-value
spec:
  schemaType: PROTOBUF
  normalize: true
  schemaFrom:
    configMapKeyRef: {name: schemas, key: stock.proto}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: moderation
spec:
  subject: reviews-value
  schemaFrom:
    configMapKeyRef: {name: schemas, key: review.avsc}
