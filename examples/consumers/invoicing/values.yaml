# This image does nothing. It stands for your application.
image: registry.k8s.io/pause:3.10

registryRef: {kind: SchemaRegistry, name: default}
contact: "#team-billing"

# The subjects that the application reads, with the files that it compiles.
# examples/orders-value.yaml and examples/payments-value.yaml register these two.
reads:
  orders: {subject: orders-value, schemaType: AVRO, file: schemas/order.avsc}
  payments: {subject: Shop_Payments-value, schemaType: PROTOBUF, file: schemas/payment.proto}

# A held change is released once the new pods have been Ready for this long.
minReadySeconds: 300

rolloutCheck:
  image: registry.k8s.io/kubectl:v1.34.0
  timeout: 120s
