# Run `schema-registrar generate` here to print the resources for schemas/.
# The reference to amount.proto is derived from the import.
include: [schemas]
compatibility: BACKWARD
normalize: [PROTOBUF]
rules:
  - files: shop/credits.proto
    subject: "{stem}-value"
    compatibility: FULL_TRANSITIVE
