# A Protobuf schema, for a subject whose name is not a valid Kubernetes name.
# The subject can be any string that the registry accepts. It is immutable, like registryRef.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: payments-value
spec:
  subject: Shop_Payments-value
  schemaType: PROTOBUF
  normalize: true  # so that classes from protoc find it on Confluent; see docs/guides/clients.md
  schema: |
    syntax = "proto3";
    package com.example.shop;

    message Payment {
      string id = 1;
      int64 amount = 2;  // in cents
      string currency = 3;
    }
