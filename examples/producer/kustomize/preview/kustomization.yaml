# A copy of the service whose schemas go to the registry "previews", into a context that is named after its namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: preview    # The preview's Application or Flux Kustomization replaces this.
resources: [../base]
patches:
  - target: {kind: Schema|SubjectConfig}
    patch: |
      - {op: add, path: /spec/registryRef, value: {kind: ClusterSchemaRegistry, name: previews}}
  # A preview reads its own Kafka, so it is no consumer of production's subjects.
  - target: {kind: SchemaConsumer}
    patch: |
      $patch: delete
      apiVersion: schemaregistrar.dev/v1alpha1
      kind: SchemaConsumer
      metadata: {name: any}
  # Any commit of a branch may follow any other. The pull request's check compares it with the main branch.
  - target: {kind: Schema}
    patch: |
      - {op: add, path: /spec/compatibility, value: NONE}
      - {op: add, path: /spec/adoption, value: Update}
  - target: {kind: Deployment|StatefulSet}
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: any}
      spec:
        template:
          spec:
            initContainers:
              - name: lookup
                env: [{name: SCHEMA_REGISTRAR_CONTEXT, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
# The rest puts ":.NAMESPACE:" before each subject. The ConfigMap only provides those parts, and is not deployed.
configMapGenerator:
  - name: context
    literals: ["colon=:"]
    options: {annotations: {config.kubernetes.io/local-config: "true"}}
replacements:
  - source: {kind: ConfigMap, name: context, fieldPath: metadata.namespace}
    targets:
      - {select: {group: schemaregistrar.dev}, fieldPaths: [spec.subject], options: {delimiter: ":", index: -1}}
  - source: {kind: ConfigMap, name: context, fieldPath: data.colon}
    targets:
      - {select: {group: schemaregistrar.dev}, fieldPaths: [spec.subject], options: {delimiter: ".", index: -1}}
