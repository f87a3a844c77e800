apiVersion: v1
kind: Namespace
metadata:
  name: staging
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: default
spec:
  urls: ["http://registry.staging:8081"]
