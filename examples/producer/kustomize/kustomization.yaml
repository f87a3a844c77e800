# A producer with its schema: kubectl apply -k examples/producer/kustomize
# New pods start only when their schema is registered; see docs/guides/deploy-producers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [schema.yaml, deployment.yaml]
configurations: [name-reference.yaml]
configMapGenerator:
  - name: checkout-schemas
    files: [receipt.avsc]
# The pods get a copy of the text, because this ConfigMap is pruned while old pods may still need it.
replacements:
  - source: {kind: ConfigMap, name: checkout-schemas, fieldPath: "data.[receipt.avsc]"}
    targets:
      - select: {kind: Deployment, name: checkout}
        fieldPaths: [spec.template.metadata.annotations.schema]
