resources: [schema.yaml]
configMapGenerator:
  - name: schemas
    files: [receipt.avsc]
    options: {disableNameSuffixHash: true}
