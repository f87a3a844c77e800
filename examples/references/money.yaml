# A Protobuf file that other schemas import. Serializers look for it under its import path.
# Its status lists the dependents that a new version would break.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: money
spec:
  subject: shop/money.proto
  schemaType: PROTOBUF
  normalize: true
  schema: |
    syntax = "proto3";
    package com.example.shop;

    message Money {
      int64 cents = 1;
      string currency = 2;
    }
