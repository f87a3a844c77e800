apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: default
spec:
  urls: [http://registry.test]
