# A Protobuf file that other schemas import. It is a subject like any other.
# Its status lists the dependents that a new version would break.
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: money
spec:
  schemaType: PROTOBUF
  schema: |
    syntax = "proto3";
    package com.example.shop;

    message Money {
      int64 cents = 1;
      string currency = 2;
    }
