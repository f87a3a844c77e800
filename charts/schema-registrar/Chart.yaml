apiVersion: v2
name: schema-registrar
description: A Kubernetes operator for Kafka schema registries
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.29.0-0"  # CEL validation rules in CRDs are stable from this version
keywords: [kafka, schema-registry, avro, protobuf, json-schema, operator]
