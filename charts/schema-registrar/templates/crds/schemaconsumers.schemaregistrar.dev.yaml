# Generated from src/api by: UPDATE_CRDS=1 cargo test --test offline pure::
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: schemaconsumers.schemaregistrar.dev
spec:
  group: schemaregistrar.dev
  names:
    categories:
    - registrar
    kind: SchemaConsumer
    plural: schemaconsumers
    shortNames:
    - rconsumer
    singular: schemaconsumer
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.subject
      name: Subject
      type: string
    - jsonPath: .status.checkedVersions
      name: Versions
      type: string
    - jsonPath: .status.enforcement
      name: Enforcement
      type: string
    - jsonPath: .status.waitingChange.field
      name: Holds
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="RolledOut")].reason
      name: Rollout
      type: string
    - jsonPath: .spec.registryRef.name
      name: Registry
      priority: 1
      type: string
    - jsonPath: .spec.contact
      name: Contact
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          The schema with which one application reads a subject. It never writes to a
          registry.
        properties:
          spec:
            description: The schema with which one application reads a subject.
            properties:
              contact:
                description: >-
                  How to reach the application's team, such as a chat channel. It is shown to the
                  producer.
                maxLength: 128
                minLength: 1
                type: string
              enforcement:
                description: "The effect on a change that breaks this consumer. Unset or Block: it is not registered until this consumer is updated or deleted. Warn: it is registered and reported."
                enum:
                - Warn
                - Block
                type: string
              imports:
                description: >-
                  The application's own copies of other schemas, at most 100. List all that the
                  text uses, directly or not, and each after those that it uses. Unlike references,
                  they need not be in the registry.
                items:
                  description: A schema that a consumer's text uses.
                  properties:
                    name:
                      description: >-
                        The name by which it is used. That is the full name of an Avro type, the path
                        of a Protobuf import, or a JSON $ref.
                      maxLength: 1024
                      minLength: 1
                      type: string
                    schema:
                      description: Its text, in the consumer's format.
                      maxLength: 524288
                      minLength: 1
                      type: string
                  required:
                  - name
                  - schema
                  type: object
                maxItems: 100
                type: array
              oldestVersion:
                description: "The oldest version that is still in the application's data. Unset: the latest version, or all versions under a transitive level."
                format: int32
                maximum: 2147483647
                minimum: 1
                type: integer
              pods:
                description: "The application's pods. With Block, an edit of the schema then releases a change only once it is rolled out. Unset: an edit takes effect at once."
                properties:
                  current:
                    description: "Selects those of them that read with this schema, for example by a version label. If the schema changes and this selector does not, only pods that are created afterwards from a new pod template count. Unset: all of them."
                    properties:
                      matchExpressions:
                        description: Further requirements, all of which must hold.
                        items:
                          description: A requirement on one label.
                          properties:
                            key:
                              description: The label key.
                              maxLength: 317
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              enum:
                              - In
                              - NotIn
                              - Exists
                              - DoesNotExist
                              type: string
                            values:
                              description: The values for In and NotIn.
                              items:
                                maxLength: 63
                                minLength: 1
                                type: string
                              maxItems: 256
                              type: array
                          required:
                          - key
                          - operator
                          type: object
                        maxItems: 16
                        type: array
                      matchLabels:
                        additionalProperties:
                          maxLength: 63
                          type: string
                        description: Labels that the pod must have.
                        maxProperties: 16
                        type: object
                    type: object
                  minReadySeconds:
                    default: 300
                    description: "For how long one current pod must have been Ready, or have succeeded. That counts once the last old pod has gone. Set it to the time in which a rollout may still be undone. Default: 300."
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  selector:
                    description: Selects every pod of the application in this namespace, whatever its version.
                    properties:
                      matchExpressions:
                        description: Further requirements, all of which must hold.
                        items:
                          description: A requirement on one label.
                          properties:
                            key:
                              description: The label key.
                              maxLength: 317
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              enum:
                              - In
                              - NotIn
                              - Exists
                              - DoesNotExist
                              type: string
                            values:
                              description: The values for In and NotIn.
                              items:
                                maxLength: 63
                                minLength: 1
                                type: string
                              maxItems: 256
                              type: array
                          required:
                          - key
                          - operator
                          type: object
                        maxItems: 16
                        type: array
                      matchLabels:
                        additionalProperties:
                          maxLength: 63
                          type: string
                        description: Labels that the pod must have.
                        maxProperties: 16
                        type: object
                    type: object
                required:
                - selector
                type: object
              references:
                description: Other schemas that the text uses, at most 100, as on a Schema.
                items:
                  description: Another schema that this schema uses.
                  properties:
                    follow:
                      default: OnOwnChange
                      description: "When to use a newer version of a schemaRef or latest reference. OnOwnChange (default): the next time this schema changes. Always: immediately. A Schema then registers a new version, if that is compatible. A SchemaConsumer no longer protects that type."
                      enum:
                      - OnOwnChange
                      - Always
                      type: string
                    name:
                      description: >-
                        The name used in the schema text. It is the full type name (Avro), import path
                        (Protobuf) or $ref (JSON Schema).
                      maxLength: 1024
                      minLength: 1
                      type: string
                    schemaRef:
                      description: >-
                        A Schema in the same namespace and registry. This Schema waits until that one
                        is Ready.
                      properties:
                        name:
                          description: The name of the object, in the namespace of this resource.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          type: string
                      required:
                      - name
                      type: object
                    subject:
                      description: A subject in the registry, as an alternative to schemaRef.
                      maxLength: 1024
                      minLength: 1
                      type: string
                    version:
                      description: "The version of the subject: a number without quotes, or latest."
                      maximum: 2147483647
                      minimum: 1
                      pattern: ^latest$
                      x-kubernetes-int-or-string: true
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of schemaRef and subject
                    rule: has(self.schemaRef) != has(self.subject)
                  - message: subject needs a version (a number or latest); schemaRef must not have one
                    rule: has(self.version) == has(self.subject)
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              registryRef:
                default:
                  kind: SchemaRegistry
                  name: default
                description: "The registry of the subject. Default: the SchemaRegistry named default in the same namespace."
                properties:
                  kind:
                    default: SchemaRegistry
                    description: SchemaRegistry (default) or ClusterSchemaRegistry.
                    enum:
                    - SchemaRegistry
                    - ClusterSchemaRegistry
                    type: string
                  name:
                    default: default
                    description: "The name of the registry resource. Default: default."
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                type: object
              schema:
                description: >-
                  The schema that the application reads with, at most 524,288 characters. It may
                  hold only the fields that the application uses.
                maxLength: 524288
                type: string
              schemaFrom:
                description: >-
                  Reads the text from a ConfigMap. Set exactly one of schema, schemaFrom and
                  version.
                properties:
                  configMapKeyRef:
                    description: >-
                      The ConfigMap key with the text. Editing it has the same effect as editing
                      spec.schema.
                    properties:
                      key:
                        description: The key that holds the value.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      name:
                        description: The name of the object, in the namespace of this resource.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                    required:
                    - key
                    - name
                    type: object
                required:
                - configMapKeyRef
                type: object
              schemaType:
                default: AVRO
                description: "The format of the schema: AVRO, JSON or PROTOBUF. Default: AVRO. Not used with version."
                enum:
                - AVRO
                - JSON
                - PROTOBUF
                type: string
              subject:
                description: "The subject that the application reads, such as orders-value. No Schema needs to own it. Unset: the name of this resource."
                maxLength: 1024
                minLength: 1
                type: string
              version:
                description: >-
                  The registered version of the subject that the application reads with. It then
                  counts as using all its fields.
                format: int32
                maximum: 2147483647
                minimum: 1
                type: integer
              whenUnsure:
                description: "With Block, the effect on a change that may break this consumer. An example is a Protobuf field that gets another name. Unset or Warn: it is registered with the advice MayBreakConsumer. Hold: it is not registered."
                enum:
                - Warn
                - Hold
                type: string
            type: object
            x-kubernetes-validations:
            - message: set exactly one of schema, schemaFrom and version
              rule: "(has(self.schema) ? 1 : 0) + (has(self.schemaFrom) ? 1 : 0) + (has(self.version) ? 1 : 0) == 1"
            - message: >-
                a registered version has its own references; remove references, or set schema
                instead of version
              rule: "!has(self.version) || !has(self.references) || size(self.references) == 0"
            - message: >-
                a registered version has its own references; remove imports, or set schema
                instead of version
              rule: "!has(self.version) || !has(self.imports) || size(self.imports) == 0"
          status:
            default:
              observedGeneration: -1
            description: Whether the consumer can read the subject.
            properties:
              advice:
                description: >-
                  Warnings, such as fields that the consumer would never receive. A long list is
                  truncated.
                items:
                  description: A warning that blocks nothing.
                  properties:
                    code:
                      description: The advice code, such as RegistryIgnoredChange.
                      maxLength: 64
                      type: string
                    message:
                      description: The risk and the suggested action.
                      maxLength: 1024
                      type: string
                    path:
                      description: The location in the schema, such as /fields/1. Absent for the schema as a whole.
                      maxLength: 512
                      type: string
                  required:
                  - code
                  - message
                  type: object
                maxItems: 32
                type: array
              aliasOf:
                description: The subject that the consumer reads, if its own is an alias.
                maxLength: 1024
                type: string
              checkedVersions:
                description: The versions whose data the consumer was checked against, such as 3, or 1, 2, 3.
                maxLength: 256
                type: string
              conditions:
                description: >-
                  Ready is always present after the first reconcile. Stalled (a user has to act),
                  DeadlineExceeded (a wait has lasted too long) and Reconciling (in progress) are
                  present while true. RolledOut is present with spec.pods.
                items:
                  description: One aspect of the resource's state.
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      maxLength: 64
                      type: string
                    message:
                      description: A one-line explanation, with the action to take.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: The generation of the resource that the condition describes.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: The machine-readable reason for the status.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: True, False or Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: The condition type, such as Ready, Compatible, Stalled, Reconciling or Drifted.
                      maxLength: 316
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              enforcement:
                description: >-
                  The enforcement in effect. It is also Warn if no access rule lets the consumer
                  block, or if this cluster does not write to the registry.
                enum:
                - Warn
                - Block
                type: string
              fingerprint:
                description: A hash of the consumer's schema text that ignores formatting.
                maxLength: 128
                type: string
              id:
                description: The registry's id of the latest version.
                format: int64
                type: integer
              latestVersion:
                description: The latest version of the subject when last read.
                format: int64
                type: integer
              level:
                description: >-
                  The subject's level. Present only if it selects the checked versions, because
                  spec.oldestVersion is unset.
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              observedGeneration:
                description: The generation that the status describes; -1 before the first reconcile.
                format: int64
                type: integer
              observedUid:
                description: >-
                  The UID of the object that this status was written for. It differs if the
                  status was restored from a backup.
                maxLength: 64
                type: string
              problems:
                description: The data that the consumer cannot read, newest version first. The first 10.
                items:
                  description: Data of one version that a consumer cannot read.
                  properties:
                    field:
                      description: >-
                        The field in the consumer's schema, such as customer.id. Absent for the schema
                        as a whole.
                      maxLength: 512
                      type: string
                    fix:
                      description: How to change the consumer.
                      maxLength: 512
                      type: string
                    message:
                      description: What goes wrong.
                      maxLength: 1024
                      type: string
                    version:
                      description: The newest version with this problem.
                      format: int64
                      type: integer
                  required:
                  - fix
                  - message
                  - version
                  type: object
                maxItems: 10
                type: array
              references:
                description: The versions that the references of that text resolve to.
                items:
                  description: A reference, resolved to a version.
                  properties:
                    id:
                      description: The registry's id of that version.
                      format: int64
                      type: integer
                    name:
                      description: The name used in the schema text.
                      maxLength: 1024
                      type: string
                    subject:
                      description: The referenced subject.
                      maxLength: 2048
                      type: string
                    version:
                      description: The referenced version.
                      format: int64
                      type: integer
                  required:
                  - id
                  - name
                  - subject
                  - version
                  type: object
                maxItems: 100
                type: array
              registryEpoch:
                description: >-
                  The registry's accept-identity annotation when that id was read, or empty if it
                  had none. With this field, the operator keeps the id from being issued again.
                maxLength: 128
                type: string
              rollout:
                description: What the operator has seen of the pods. Present only with spec.pods.
                properties:
                  declarations:
                    description: >-
                      The last 10 combinations of schema and spec.pods.current, oldest first. The
                      newest one that matches a pod says which schema that pod reads with.
                    items:
                      description: The schema that some pods read with.
                      properties:
                        createdAfter:
                          description: Only pods that were created after this time match.
                          format: date-time
                          maxLength: 64
                          type: string
                        current:
                          description: The selector of those pods.
                          properties:
                            matchExpressions:
                              description: Further requirements, all of which must hold.
                              items:
                                description: A requirement on one label.
                                properties:
                                  key:
                                    description: The label key.
                                    maxLength: 317
                                    type: string
                                  operator:
                                    description: In, NotIn, Exists or DoesNotExist.
                                    enum:
                                    - In
                                    - NotIn
                                    - Exists
                                    - DoesNotExist
                                    type: string
                                  values:
                                    description: The values for In and NotIn.
                                    items:
                                      maxLength: 63
                                      minLength: 1
                                      type: string
                                    maxItems: 256
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              maxItems: 16
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                type: string
                              description: Labels that the pod must have.
                              maxProperties: 16
                              type: object
                          type: object
                        earlierTemplates:
                          description: >-
                            The revisions of the pod template that ran an earlier schema. Their pods do not
                            match, however new they are.
                          items:
                            maxLength: 63
                            type: string
                          maxItems: 8
                          type: array
                        fingerprint:
                          description: A hash of the schema, its imports and its references.
                          maxLength: 128
                          type: string
                        templates:
                          description: The last revisions of the pod template that were seen to run this schema.
                          items:
                            maxLength: 63
                            type: string
                          maxItems: 8
                          type: array
                      required:
                      - current
                      - fingerprint
                      type: object
                    maxItems: 10
                    type: array
                  earlierPods:
                    description: Present if a pod of another schema was seen since the last rollout.
                    properties:
                      goneAt:
                        description: When the operator saw that none is left. Absent while one can run.
                        format: date-time
                        maxLength: 64
                        type: string
                      running:
                        description: Whether one of them can still run.
                        type: boolean
                    required:
                    - running
                    type: object
                  rolledOut:
                    description: >-
                      The fingerprint of the schema that was last rolled out. It is removed when a
                      pod of another schema runs.
                    maxLength: 128
                    type: string
                  schemas:
                    description: >-
                      The schema that was last rolled out, and those declared since, at most 10. A
                      change to other fields than theirs does not wait for the rollout.
                    items:
                      description: A schema that the application may read with.
                      properties:
                        fields:
                          description: >-
                            The names and aliases of its fields at any depth, or their numbers in Protobuf.
                            Absent if they are unknown or too many.
                          items:
                            maxLength: 128
                            type: string
                          maxItems: 1000
                          type: array
                        fingerprint:
                          description: A hash of the schema, its imports and its references.
                          maxLength: 128
                          type: string
                        rolledOut:
                          description: >-
                            Whether it was rolled out, and no pod of an older or unknown schema has run
                            since.
                          type: boolean
                      required:
                      - fingerprint
                      - rolledOut
                      type: object
                    maxItems: 10
                    type: array
                  succeededAt:
                    description: When the first current pod succeeded. Present only while the rollout is awaited.
                    format: date-time
                    maxLength: 64
                    type: string
                type: object
              subject:
                description: The resolved subject.
                maxLength: 1024
                type: string
              waitingChange:
                description: >-
                  The change to the subject that is not registered, because it would break this
                  consumer. Also set if this consumer holds a change because it cannot be evaluated.
                properties:
                  field:
                    description: The first affected field in the consumer's schema, or (root).
                    maxLength: 512
                    type: string
                  fingerprint:
                    description: The fingerprint of the waiting schema, as in status.candidate of its Schema.
                    maxLength: 128
                    type: string
                  message:
                    description: How the change would break the consumer, and what to do.
                    maxLength: 1024
                    type: string
                required:
                - field
                - fingerprint
                - message
                type: object
            type: object
        required:
        - spec
        title: SchemaConsumer
        type: object
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
