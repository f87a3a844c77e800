# Run `schema-registrar generate` here to print the resources for schemas/.
# The reference to money.proto is derived from the import.
include: [schemas]
compatibility: BACKWARD
rules:
  - files: shop/credits.proto
    subject: "{stem}-value"
    compatibility: FULL_TRANSITIVE
