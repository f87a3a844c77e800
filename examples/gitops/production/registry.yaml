apiVersion: v1
kind: Namespace
metadata:
  name: production
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: default
spec:
  urls: ["http://registry.production:8081"]
