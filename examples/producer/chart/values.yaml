# This image does nothing. It stands for your application.
image: registry.k8s.io/pause:3.10
replicas: 2

# The subject that the application writes, and the file that it compiles.
subject: receipts-value
file: schemas/receipt.avsc

# The operator registers the schema through this resource.
registryRef: {kind: SchemaRegistry, name: default}

lookup:
  # The operator's image.
  image: schema-registrar:0.6.0
  # The URL of the same registry.
  registry: http://schema-registry.kafka:8081
