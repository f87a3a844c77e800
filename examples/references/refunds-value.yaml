# A Protobuf schema with an import. The name of the reference is the import path.
# Apply order does not matter: it waits until the Schema "money" is Ready.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: refunds-value
spec:
  schemaType: PROTOBUF
  normalize: true  # so that classes from protoc find it on Confluent; see docs/guides/clients.md
  references:
    - name: shop/money.proto
      schemaRef: {name: money}
  schema: |
    syntax = "proto3";
    package com.example.shop;

    import "shop/money.proto";

    message Refund {
      string order_id = 1;
      Money amount = 2;
    }
