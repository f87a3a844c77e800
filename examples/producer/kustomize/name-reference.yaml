# Makes kustomize write the generated name, with its hash suffix, into the Schema.
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - {kind: Schema, path: spec/schemaFrom/configMapKeyRef/name}
