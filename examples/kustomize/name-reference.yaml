# Makes kustomize write the generated name, with its hash suffix, into schemaFrom.
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - group: schemaregistrar.dev
        kind: Schema
        path: spec/schemaFrom/configMapKeyRef/name
      - group: schemaregistrar.dev
        kind: SchemaConsumer
        path: spec/schemaFrom/configMapKeyRef/name
