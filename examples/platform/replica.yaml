# A registry that another system replicates into. It is never written to.
# Its Schemas become Ready when their versions arrive.
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaRegistry
metadata:
  name: standby
spec:
  urls: ["http://localhost:8081"]
  role: Replica
