image: registry.example.com/invoicing:1.0.0

registryRef: {kind: SchemaRegistry, name: default}
contact: "#team-billing"

# The subjects that the application reads, with the files that it compiles.
reads:
  orders: {subject: orders-value, schemaType: AVRO, file: schemas/order.avsc}
  payments: {subject: payments-value, schemaType: PROTOBUF, file: schemas/payment.proto}

rolloutCheck:
  image: registry.k8s.io/kubectl:v1.34.0
  timeout: 120s
