# A copy of the service whose schemas are registered in a context that is named after its namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: shop-preview
resources: [../base]
patches:
  # Any commit of a branch may follow any other. The pull request's check compares it with the main branch.
  - target: {kind: Schema}
    patch: |
      - {op: add, path: /spec/compatibility, value: NONE}
      - {op: add, path: /spec/adoption, value: Update}
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: checkout}
      spec:
        template:
          spec:
            initContainers:
              - name: lookup
                env: [{name: SCHEMA_REGISTRAR_CONTEXT, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
# These two put ":.NAMESPACE:" before each subject.
replacements:
  - source: {kind: Deployment, name: checkout, fieldPath: metadata.namespace}
    targets:
      - {select: {group: schemaregistrar.dev}, fieldPaths: [spec.subject], options: {delimiter: ":", index: -1}}
  - sourceValue: ":"
    targets:
      - {select: {group: schemaregistrar.dev}, fieldPaths: [spec.subject], options: {delimiter: ".", index: -1}}
