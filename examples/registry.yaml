# The registry of the other examples. Resources without a registryRef use the one named default in their namespace.
# Replace the URL, for example with http://schema-registry.kafka:8081.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: default
spec:
  urls: ["http://localhost:8081"]
  driftCheckSeconds: 600
