# A dry run against a live registry: `kubectl get rschema -o wide` shows the plans, and nothing is written.
# Schemas select it with registryRef. Set management to Full when the plans are right.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: live
spec:
  urls: ["http://localhost:8081"]
  management: Observe
