# Makes kustomize write the generated name, with its hash suffix, into the consumer and the pods' label.
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - {kind: SchemaConsumer, path: spec/schemaFrom/configMapKeyRef/name}
      - {kind: SchemaConsumer, path: spec/pods/current/matchLabels/schemas}
      - {kind: Deployment, path: spec/template/metadata/labels/schemas}
