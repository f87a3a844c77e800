# A service that ships with its schema; docs/guides/ship-a-service.md explains each file.
# These are the settings that `schema-registrar init` writes beside an application with Avro and Protobuf files, and with a registry and a subject.
include: [schemas]
output: manifests
normalize: [PROTOBUF]
registryRef: {kind: ClusterSchemaRegistry, name: main}
rules:
  - {files: "schemas/Receipt.avsc", subject: "shop.receipts-value"}
