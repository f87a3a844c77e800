apiVersion: v2
name: schema-registrar
description: A Kubernetes operator for Kafka schema registries
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.29.0-0"  # CEL validation rules in CRDs are stable from this version
keywords: [kafka, schema-registry, avro, protobuf, json-schema, operator]
home: https://github.com/OWNER/schema-registrar
sources:
  - https://github.com/OWNER/schema-registrar
annotations:
  artifacthub.io/category: streaming-messaging
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/links: |
    - name: Manual
      url: https://github.com/OWNER/schema-registrar/blob/main/docs/README.md
    - name: Changelog
      url: https://github.com/OWNER/schema-registrar/blob/main/CHANGELOG.md
  artifacthub.io/crds: |
    - kind: Schema
      version: v1alpha1
      name: schemas.schemaregistrar.dev
      displayName: Schema
      description: The schema of a subject
    - kind: SubjectConfig
      version: v1alpha1
      name: subjectconfigs.schemaregistrar.dev
      displayName: SubjectConfig
      description: The compatibility level and other settings of a subject
    - kind: SchemaConsumer
      version: v1alpha1
      name: schemaconsumers.schemaregistrar.dev
      displayName: SchemaConsumer
      description: The schema with which an application reads a subject
    - kind: SchemaRegistry
      version: v1alpha1
      name: schemaregistries.schemaregistrar.dev
      displayName: SchemaRegistry
      description: The connection to a registry, for one namespace
    - kind: ClusterSchemaRegistry
      version: v1alpha1
      name: clusterschemaregistries.schemaregistrar.dev
      displayName: ClusterSchemaRegistry
      description: The connection to a registry that many namespaces share
