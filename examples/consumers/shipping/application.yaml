apiVersion: apps/v1
kind: Deployment
metadata:
  name: shipping
spec:
  selector:
    matchLabels: {app: shipping}
  template:
    metadata:
      labels: {app: shipping, schemas: shipping-schemas}
    spec:
      containers:
        # This image does nothing. It stands for your application.
        - name: shipping
          image: registry.k8s.io/pause:3.10
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: shipping
spec:
  subject: orders-value
  schemaFrom:
    configMapKeyRef: {name: shipping-schemas, key: order.avsc}
  pods:
    selector:
      matchLabels: {app: shipping}
    current:
      matchLabels: {schemas: shipping-schemas}
