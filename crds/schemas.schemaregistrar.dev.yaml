# Generated from src/api by: UPDATE_CRDS=1 cargo test --test offline pure::
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: schemas.schemaregistrar.dev
spec:
  group: schemaregistrar.dev
  names:
    categories:
    - registrar
    kind: Schema
    plural: schemas
    shortNames:
    - rschema
    singular: schema
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.subject
      name: Subject
      type: string
    - jsonPath: .status.latestVersion
      name: Latest
      type: integer
    - jsonPath: .status.compatibility.level
      name: Level
      type: string
    - jsonPath: .status.conditions[?(@.type=="Compatible")].status
      name: Compatible
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.advice[0].code
      name: Advice
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .spec.schemaType
      name: Type
      priority: 1
      type: string
    - jsonPath: .status.ownId
      name: Id
      priority: 1
      type: integer
    - jsonPath: .spec.registryRef.name
      name: Registry
      priority: 1
      type: string
    - jsonPath: .status.plan
      name: Plan
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: The desired latest version of one subject in a Kafka schema registry.
        properties:
          spec:
            description: The desired latest version of one subject.
            properties:
              acknowledge:
                description: >-
                  Entries of status.advice to silence, and losses of data to accept. A rejection
                  prints the entry for its loss.
                items:
                  description: Advice to silence, or a loss to accept.
                  properties:
                    code:
                      description: The code of the advice, such as RenameWithoutAlias.
                      maxLength: 64
                      minLength: 1
                      pattern: ^[A-Z][A-Za-z]*$
                      type: string
                    path:
                      description: "The path of the advice, as its message prints it. An asterisk: any path. Unset: any path, but no loss."
                      maxLength: 512
                      type: string
                    reason:
                      description: Why the risk is acceptable.
                      maxLength: 512
                      minLength: 1
                      type: string
                  required:
                  - code
                  - reason
                  type: object
                maxItems: 64
                type: array
              adoption:
                default: IfLatest
                description: "How to treat a subject that already has versions. IfLatest (default): adopt it only if this schema is its latest version. IfAdditive: also register this schema as the next version, if it only adds to the latest one and that version can read its data. Update: adopt it and register this schema as the next version."
                enum:
                - IfLatest
                - Update
                - IfAdditive
                type: string
              compatibility:
                description: "The compatibility level for changes of this schema. Without a SubjectConfig it is set as the subject's level. With one, a change must pass both. Unset: not managed. Removing it puts a stricter earlier level back."
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              deletionPolicy:
                description: "The effect of deleting this resource. Retain (default) keeps the subject. SoftDelete deletes it, but existing records can still be decoded. HardDelete deletes it permanently. Warning: with force enabled, Flux deletes this resource whenever an edit of it is invalid, so a typo runs this policy."
                enum:
                - Retain
                - SoftDelete
                - HardDelete
                type: string
              driftPolicy:
                default: Report
                description: "What to do when another client registers a newer version. Report (default): report it and write nothing. Revert: make this schema the latest version again, if it is compatible and the registry supports that (Confluent 7.6.4 or newer, except 7.7.0, 7.7.1, 7.8.0 and 7.8.1). Ignore: accept the newer version. Revert also registers a deleted version again."
                enum:
                - Report
                - Revert
                - Ignore
                type: string
              metadata:
                description: >-
                  Data contract metadata (Confluent; only properties on Redpanda 26.1 or newer).
                  Unset parts are inherited from the latest version; {} clears all.
                properties:
                  properties:
                    additionalProperties:
                      maxLength: 4096
                      type: string
                    description: Free-form properties, such as owner.
                    maxProperties: 256
                    type: object
                  sensitive:
                    description: The names of sensitive properties.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 256
                    type: array
                  tags:
                    additionalProperties:
                      items:
                        maxLength: 256
                        type: string
                      maxItems: 64
                      type: array
                    description: Tags by field path.
                    maxProperties: 256
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              normalize:
                description: "Whether the registry normalizes the text before it stores it. Unset: the registry's configuration decides."
                type: boolean
              override:
                description: >-
                  Permits one change that is incompatible, loses data or breaks consumers. The
                  Compatible condition of a rejected Schema has the block to paste.
                properties:
                  fingerprint:
                    description: The fingerprint of the new schema.
                    maxLength: 128
                    minLength: 1
                    type: string
                  reason:
                    description: Why the change is safe. Recorded in status and in an event.
                    maxLength: 512
                    minLength: 1
                    type: string
                  replacesFingerprint:
                    description: The fingerprint of the latest version.
                    maxLength: 128
                    minLength: 1
                    type: string
                required:
                - fingerprint
                - reason
                - replacesFingerprint
                type: object
              readyWhen:
                description: "When the Schema is Ready. Unset: while this schema is the latest version, or an earlier one as after a git revert. Registered: also after another client has registered a newer version. Latest: only while it is the latest."
                enum:
                - Latest
                - Registered
                type: string
              references:
                description: >-
                  Other schemas that the text uses, at most 100. List the direct ones; a JSON
                  Schema may need indirect ones too.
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
                description: "The registry of the subject. Default: the SchemaRegistry named default in the same namespace. Immutable, except while the reason is RegistryNotFound and no registry has been used."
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
              ruleSet:
                description: >-
                  Data contract rules (Confluent Enterprise and Cloud). Unset parts are inherited
                  from the latest version; {} clears all.
                properties:
                  domainRules:
                    description: Rules that validate or transform records.
                    items:
                      description: One rule of a data contract.
                      properties:
                        disabled:
                          description: Whether clients skip the rule.
                          type: boolean
                        doc:
                          description: A description.
                          maxLength: 4096
                          type: string
                        expr:
                          description: The expression.
                          maxLength: 16384
                          type: string
                        kind:
                          description: CONDITION or TRANSFORM.
                          enum:
                          - CONDITION
                          - TRANSFORM
                          type: string
                        mode:
                          description: WRITE, READ or WRITEREAD; for a migration, UPGRADE, DOWNGRADE or UPDOWN.
                          enum:
                          - UPGRADE
                          - DOWNGRADE
                          - UPDOWN
                          - WRITE
                          - READ
                          - WRITEREAD
                          type: string
                        name:
                          description: The unique name of the rule.
                          maxLength: 64
                          minLength: 1
                          type: string
                        onFailure:
                          description: The action on failure, such as ERROR or DLQ.
                          maxLength: 64
                          type: string
                        onSuccess:
                          description: The action on success.
                          maxLength: 64
                          type: string
                        params:
                          additionalProperties:
                            maxLength: 4096
                            type: string
                          description: Parameters of the executor.
                          maxProperties: 256
                          type: object
                        tags:
                          description: The field tags that the rule applies to.
                          items:
                            maxLength: 256
                            minLength: 1
                            type: string
                          maxItems: 64
                          type: array
                        type:
                          description: The executor, such as CEL, CEL_FIELD, JSONATA or ENCRYPT.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - kind
                      - mode
                      - name
                      - type
                      type: object
                    maxItems: 64
                    type: array
                  encodingRules:
                    description: Rules that apply to the serialized payload.
                    items:
                      description: One rule of a data contract.
                      properties:
                        disabled:
                          description: Whether clients skip the rule.
                          type: boolean
                        doc:
                          description: A description.
                          maxLength: 4096
                          type: string
                        expr:
                          description: The expression.
                          maxLength: 16384
                          type: string
                        kind:
                          description: CONDITION or TRANSFORM.
                          enum:
                          - CONDITION
                          - TRANSFORM
                          type: string
                        mode:
                          description: WRITE, READ or WRITEREAD; for a migration, UPGRADE, DOWNGRADE or UPDOWN.
                          enum:
                          - UPGRADE
                          - DOWNGRADE
                          - UPDOWN
                          - WRITE
                          - READ
                          - WRITEREAD
                          type: string
                        name:
                          description: The unique name of the rule.
                          maxLength: 64
                          minLength: 1
                          type: string
                        onFailure:
                          description: The action on failure, such as ERROR or DLQ.
                          maxLength: 64
                          type: string
                        onSuccess:
                          description: The action on success.
                          maxLength: 64
                          type: string
                        params:
                          additionalProperties:
                            maxLength: 4096
                            type: string
                          description: Parameters of the executor.
                          maxProperties: 256
                          type: object
                        tags:
                          description: The field tags that the rule applies to.
                          items:
                            maxLength: 256
                            minLength: 1
                            type: string
                          maxItems: 64
                          type: array
                        type:
                          description: The executor, such as CEL, CEL_FIELD, JSONATA or ENCRYPT.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - kind
                      - mode
                      - name
                      - type
                      type: object
                    maxItems: 64
                    type: array
                  migrationRules:
                    description: Rules that convert records between versions.
                    items:
                      description: One rule of a data contract.
                      properties:
                        disabled:
                          description: Whether clients skip the rule.
                          type: boolean
                        doc:
                          description: A description.
                          maxLength: 4096
                          type: string
                        expr:
                          description: The expression.
                          maxLength: 16384
                          type: string
                        kind:
                          description: CONDITION or TRANSFORM.
                          enum:
                          - CONDITION
                          - TRANSFORM
                          type: string
                        mode:
                          description: WRITE, READ or WRITEREAD; for a migration, UPGRADE, DOWNGRADE or UPDOWN.
                          enum:
                          - UPGRADE
                          - DOWNGRADE
                          - UPDOWN
                          - WRITE
                          - READ
                          - WRITEREAD
                          type: string
                        name:
                          description: The unique name of the rule.
                          maxLength: 64
                          minLength: 1
                          type: string
                        onFailure:
                          description: The action on failure, such as ERROR or DLQ.
                          maxLength: 64
                          type: string
                        onSuccess:
                          description: The action on success.
                          maxLength: 64
                          type: string
                        params:
                          additionalProperties:
                            maxLength: 4096
                            type: string
                          description: Parameters of the executor.
                          maxProperties: 256
                          type: object
                        tags:
                          description: The field tags that the rule applies to.
                          items:
                            maxLength: 256
                            minLength: 1
                            type: string
                          maxItems: 64
                          type: array
                        type:
                          description: The executor, such as CEL, CEL_FIELD, JSONATA or ENCRYPT.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - kind
                      - mode
                      - name
                      - type
                      type: object
                    maxItems: 64
                    type: array
                type: object
                x-kubernetes-map-type: atomic
              schema:
                description: >-
                  The schema text, at most 524,288 characters. Changing only indentation, key
                  order or Protobuf comments registers no version. Above 256 KiB, kubectl apply needs
                  --server-side.
                maxLength: 524288
                type: string
              schemaFrom:
                description: Reads the text from a ConfigMap. Set exactly one of schema and schemaFrom.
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
                description: "The format of the schema: AVRO, JSON or PROTOBUF. Default: AVRO."
                enum:
                - AVRO
                - JSON
                - PROTOBUF
                type: string
              subject:
                description: "The subject, such as orders-value. Immutable. Unset: from subjectNaming, or else the name of this resource."
                maxLength: 1024
                minLength: 1
                type: string
              subjectNaming:
                description: Derives the subject from a topic or the record name. Immutable.
                properties:
                  record:
                    description: "The full record name. Unset: the name of the Avro type, of the first Protobuf message, or the JSON Schema title."
                    maxLength: 512
                    minLength: 1
                    type: string
                  role:
                    default: VALUE
                    description: VALUE (default) or KEY.
                    enum:
                    - KEY
                    - VALUE
                    type: string
                  strategy:
                    default: TOPIC_NAME
                    description: >-
                      TOPIC_NAME (default) gives topic-value or topic-key. RECORD_NAME gives the
                      record name, and TOPIC_RECORD_NAME gives topic-record.
                    enum:
                    - TOPIC_NAME
                    - RECORD_NAME
                    - TOPIC_RECORD_NAME
                    type: string
                  topic:
                    description: The Kafka topic.
                    maxLength: 249
                    minLength: 1
                    pattern: ^[-._a-zA-Z0-9]+$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: >-
                    topic is required for TOPIC_NAME and TOPIC_RECORD_NAME, and not allowed for
                    RECORD_NAME
                  rule: has(self.topic) == (self.strategy != 'RECORD_NAME')
            type: object
            x-kubernetes-validations:
            - message: set at most one of subject and subjectNaming
              rule: "!has(self.subject) || !has(self.subjectNaming)"
            - message: subjectNaming is immutable; create another Schema for another subject
              rule: >-
                has(self.subjectNaming) == has(oldSelf.subjectNaming) &&
                (!has(self.subjectNaming) || self.subjectNaming == oldSelf.subjectNaming)
            - message: set exactly one of schema and schemaFrom
              rule: has(self.schema) != has(self.schemaFrom)
          status:
            default:
              observedGeneration: -1
            description: The observed state of the subject, and the verdict on the schema.
            properties:
              advice:
                description: >-
                  Warnings about the schema or its last change, the most serious first. With the
                  reason LosesData, the losses come before them. A long list is truncated.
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
              appliedSettings:
                description: The level that this resource has applied, and the level before it.
                properties:
                  earlierLevel:
                    description: >-
                      The level in force before the first write. Absent if the registry had the
                      declared level already.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  lenient:
                    description: >-
                      Whether the resource has set a compatibilityPolicy that includes LENIENT. False
                      if it declares one that was in force already.
                    type: boolean
                  level:
                    description: The declared level that the registry was last seen to have.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  mode:
                    description: The declared mode, if it is read-only.
                    enum:
                    - READWRITE
                    - READONLY
                    - READONLY_OVERRIDE
                    - IMPORT
                    - FORWARD
                    type: string
                  pendingLevel:
                    description: A declared level that is about to be written, or whose write may still arrive.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  wasInherited:
                    description: Whether earlierLevel was inherited.
                    type: boolean
                type: object
              brokenDependentCount:
                description: The number of broken dependents, including those that are not listed.
                format: int64
                type: integer
              brokenDependents:
                description: >-
                  Schemas that the schema in spec would break if they moved their reference to
                  it. The first 10.
                items:
                  description: A Schema that this schema's new version would break.
                  properties:
                    message:
                      description: The first violation.
                      maxLength: 1024
                      type: string
                    name:
                      description: The name of the Schema. Absent if it is in another namespace.
                      maxLength: 253
                      type: string
                    subject:
                      description: The subject of the Schema.
                      maxLength: 1024
                      type: string
                  required:
                  - message
                  - subject
                  type: object
                maxItems: 10
                type: array
              candidate:
                description: The fingerprint of the schema in spec, while it is not the one last applied.
                maxLength: 128
                type: string
              compatibility:
                description: The compatibility verdict.
                properties:
                  comparedVersions:
                    description: The versions that the schema was compared with, such as 3, or 1, 2, 3.
                    maxLength: 256
                    type: string
                  compatible:
                    description: >-
                      Whether the schema passes the level against the earlier versions. False also
                      for a registered version that violates a level set later. Absent until it is
                      checked.
                    type: boolean
                  level:
                    description: The level that the schema must pass.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  levelSource:
                    description: "The source of the level: Subject, Global or RegistryDefault. Assumed: only the operator enforces it, because the subject has no level to rely on. Planned: it would be set, but management is Observe. SubjectConfig: declared there, but not enforced by the registry. Schema: spec.compatibility is stricter than the registry. RegistryLevels: spec.levels of a registry resource. Unknown: the account may not read the level."
                    maxLength: 64
                    type: string
                  levels:
                    description: The verdict on the last change under each of the seven levels.
                    properties:
                      BACKWARD:
                        description: Readers of the new version read data of the latest.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      BACKWARD_TRANSITIVE:
                        description: Readers of the new version read data of every version.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      FORWARD:
                        description: Readers of the latest version read data of the new one.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      FORWARD_TRANSITIVE:
                        description: Readers of every version read data of the new one.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      FULL:
                        description: Both ways, against the latest version.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      FULL_TRANSITIVE:
                        description: Both ways, against every version.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                      NONE:
                        description: Nothing is compared.
                        enum:
                        - Compatible
                        - Incompatible
                        - RegistryError
                        - Unknown
                        type: string
                    required:
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    - NONE
                    type: object
                  summary:
                    description: The verdict in one line.
                    maxLength: 1024
                    type: string
                  upgradeOrder:
                    description: >-
                      The rollout order for the last change. One of ConsumersFirst, ProducersFirst,
                      AnyOrder or Coordinated.
                    maxLength: 64
                    type: string
                  violations:
                    description: >-
                      The violations of the level. A long list is truncated; the summary has the
                      count.
                    items:
                      description: One violation of the compatibility level.
                      properties:
                        hint:
                          description: A verified edit that fixes the violation.
                          maxLength: 512
                          type: string
                        message:
                          description: >-
                            The change and its consequence, as found by the operator or quoted from the
                            registry.
                          maxLength: 1024
                          type: string
                        path:
                          description: The location in the schema, such as /fields/2.
                          maxLength: 512
                          type: string
                        rule:
                          description: The rule, as the registry names it.
                          maxLength: 128
                          type: string
                        version:
                          description: The version that the schema was compared with.
                          format: int64
                          type: integer
                      required:
                      - message
                      type: object
                    maxItems: 20
                    type: array
                type: object
              conditions:
                description: >-
                  Ready and Compatible are always present after the first reconcile. Stalled (a
                  user has to act), Reconciling (in progress), DeadlineExceeded (a wait has lasted
                  too long) and Drifted (another client registered a version) are present while true.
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
              configMapVersion:
                description: The resourceVersion of the schemaFrom ConfigMap that this status describes.
                maxLength: 64
                type: string
              consumers:
                description: The SchemaConsumers of the subject. Absent if there are none.
                properties:
                  broken:
                    description: >-
                      The consumers that the pending or the last change breaks, blocking ones first.
                      Includes those that hold the change because they cannot be evaluated, are not
                      rolled out or are missing. At most 10.
                    items:
                      description: A consumer that a change breaks.
                      properties:
                        consumer:
                          description: The SchemaConsumer, as namespace/name.
                          maxLength: 317
                          type: string
                        contact:
                          description: How to reach its team.
                          maxLength: 128
                          type: string
                        enforcement:
                          description: Block if it holds the change, and otherwise Warn.
                          enum:
                          - Warn
                          - Block
                          type: string
                        field:
                          description: >-
                            The first affected field in the consumer's schema. Absent for the schema as a
                            whole.
                          maxLength: 512
                          type: string
                        message:
                          description: How the change breaks it.
                          maxLength: 1024
                          type: string
                      required:
                      - consumer
                      - enforcement
                      - message
                      type: object
                    maxItems: 10
                    type: array
                  brokenCount:
                    description: The number of broken consumers, including those that are not listed.
                    format: int64
                    type: integer
                  count:
                    description: The number of SchemaConsumers of the subject.
                    format: int64
                    type: integer
                required:
                - count
                type: object
              declaredEntries:
                description: >-
                  Digests of the names of the metadata entries and rules that were last applied.
                  An entry that is removed from the spec is removed from the next version, and all
                  others are kept.
                maxLength: 65536
                type: string
              earlierSchema:
                description: What earlierVersion stands for, so that its id can be checked and restored.
                properties:
                  fingerprint:
                    description: A hash of the schema that ignores formatting.
                    maxLength: 128
                    type: string
                  generation:
                    description: >-
                      The generation at which it was accepted. Only a later one may make it the
                      latest version.
                    format: int64
                    type: integer
                  references:
                    description: Its references.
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
                  stored:
                    description: The fingerprint of the text that the registry stored, if that differs.
                    maxLength: 128
                    type: string
                required:
                - fingerprint
                - generation
                type: object
              earlierVersion:
                description: >-
                  The earlier version at which the Schema is Ready. It is the one that
                  schema-registrar lookup returns, and is kept while a later edit is not registered.
                properties:
                  id:
                    description: The registry's id of the version.
                    format: int64
                    type: integer
                  version:
                    description: The version of the subject.
                    format: int64
                    type: integer
                required:
                - id
                - version
                type: object
              id:
                description: >-
                  The registry's id of the latest version. After a rollback, a producer that
                  looks up its schema writes the id of the first version with that text instead.
                format: int64
                type: integer
              inheritedSettings:
                description: >-
                  Settings copied from the global or context config. Confluent stops inheriting
                  them once a subject has its own level, so the operator keeps the copies equal to
                  their source. Absent if it does not maintain copies for this subject.
                items:
                  description: "A setting and a digest of its value: name@digest."
                  maxLength: 64
                  type: string
                maxItems: 16
                type: array
              lastApplied:
                description: >-
                  The version that this resource last registered or adopted. It is kept while a
                  change is rejected.
                properties:
                  fingerprint:
                    description: A hash of the schema that ignores formatting.
                    maxLength: 128
                    type: string
                  id:
                    description: The registry's id of the version.
                    format: int64
                    type: integer
                  stored:
                    description: >-
                      The fingerprint of the text that the registry returned for this version. The
                      status of an earlier release may lack it.
                    maxLength: 128
                    type: string
                  version:
                    description: The version of the subject.
                    format: int64
                    type: integer
                required:
                - fingerprint
                - id
                - version
                type: object
              latestVersion:
                description: The latest version of the subject when last read.
                format: int64
                type: integer
              lookupVersion:
                description: >-
                  The older version that a lookup of this Protobuf text returns. That happens
                  after a rollback, and new versions of its importers then reference it.
                format: int64
                type: integer
              missingVersions:
                description: >-
                  The versions that this resource applied, and whose ids the registry has lost.
                  schema-registrar restore --cluster brings them back. An entry is removed once its
                  id is back or given up.
                items:
                  description: A version whose id the registry has lost.
                  properties:
                    fingerprint:
                      description: A hash of the schema that ignores formatting.
                      maxLength: 128
                      type: string
                    id:
                      description: The id that messages carry.
                      format: int64
                      type: integer
                    references:
                      description: Its references.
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
                    stored:
                      description: >-
                        The fingerprint of the text that the registry returned for this version. The
                        status of an earlier release may lack it.
                      maxLength: 128
                      type: string
                    version:
                      description: The version of the subject that had the id.
                      format: int64
                      type: integer
                  required:
                  - fingerprint
                  - id
                  - version
                  type: object
                maxItems: 32
                type: array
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
              override:
                description: The override that is in progress or was last used.
                properties:
                  consumerCount:
                    description: The number of those consumers, including those that are not listed.
                    format: int64
                    type: integer
                  consumers:
                    description: The blocking consumers that the change broke, as namespace/name. The first 10.
                    items:
                      description: A SchemaConsumer.
                      maxLength: 317
                      type: string
                    maxItems: 10
                    type: array
                  fingerprint:
                    description: The fingerprint of the new schema.
                    maxLength: 128
                    minLength: 1
                    type: string
                  inherited:
                    description: Whether that level was inherited.
                    type: boolean
                  reason:
                    description: Why the change is safe. Recorded in status and in an event.
                    maxLength: 512
                    minLength: 1
                    type: string
                  replacesFingerprint:
                    description: The fingerprint of the latest version.
                    maxLength: 128
                    minLength: 1
                    type: string
                  restoreLevel:
                    description: The level to restore. Present only while the subject's level may be NONE.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  version:
                    description: The version that it registered. Absent while it is in progress.
                    format: int64
                    type: integer
                required:
                - fingerprint
                - reason
                - replacesFingerprint
                type: object
              ownId:
                description: >-
                  The id of this schema's own text, which need not be the latest version. Absent
                  while it is not registered.
                format: int64
                type: integer
              ownedElsewhere:
                description: "During a SubjectConflict: whether the subject's owner is in another namespace."
                type: boolean
              plan:
                description: "The pending change, if the registry has management: Observe."
                maxLength: 1024
                type: string
              references:
                description: The references of the version in lastApplied.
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
                description: The registry's accept-identity annotation when lastApplied was last confirmed.
                maxLength: 128
                type: string
              reverts:
                description: The times at which an external version was reverted, within the last hour.
                items:
                  description: A timestamp.
                  format: date-time
                  maxLength: 64
                  type: string
                maxItems: 8
                type: array
              subject:
                description: The resolved subject.
                maxLength: 1024
                type: string
              unansweredWrites:
                description: >-
                  The writes of the last hour that have got no answer yet. If one arrives late,
                  it is this resource's own.
                items:
                  description: >-
                    A write that has got no answer. Without a fingerprint, a level and settings, it
                    removed the level.
                  properties:
                    failedAt:
                      description: When its last request failed, or was about to be sent.
                      format: date-time
                      maxLength: 64
                      type: string
                    fingerprint:
                      description: The fingerprint of the schema that was sent.
                      maxLength: 128
                      type: string
                    level:
                      description: The level that was sent.
                      enum:
                      - NONE
                      - BACKWARD
                      - BACKWARD_TRANSITIVE
                      - FORWARD
                      - FORWARD_TRANSITIVE
                      - FULL
                      - FULL_TRANSITIVE
                      type: string
                    seen:
                      description: Whether a read has shown it since. Another copy may still follow.
                      type: boolean
                    settings:
                      additionalProperties:
                        maxLength: 128
                        type: string
                      description: >-
                        The mode or the other settings that were sent without a level. A long value is
                        replaced by its hash.
                      maxProperties: 32
                      type: object
                    textFingerprint:
                      description: >-
                        The fingerprint of the text alone, if that differs. It has imported type names
                        in full, and no metadata or rules.
                      maxLength: 128
                      type: string
                  required:
                  - failedAt
                  - seen
                  type: object
                maxItems: 8
                type: array
              violatedRules:
                description: "During a PolicyViolation: the first rules that reject the spec."
                items:
                  description: A rule of a policy that rejects the spec.
                  properties:
                    path:
                      description: The element that violates it. Absent for the whole schema.
                      maxLength: 256
                      type: string
                    policy:
                      description: The name of the policy.
                      maxLength: 253
                      type: string
                    rule:
                      description: The name of the rule.
                      maxLength: 64
                      type: string
                  required:
                  - policy
                  - rule
                  type: object
                maxItems: 8
                type: array
            type: object
        required:
        - spec
        title: Schema
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec
          message: subject is immutable; create another Schema for another subject
          rule: "(has(self.spec.subject) ? self.spec.subject : self.metadata.name) == (has(oldSelf.spec.subject) ? oldSelf.spec.subject : oldSelf.metadata.name)"
        - fieldPath: .spec
          message: >-
            registryRef is immutable; create another Schema for another registry. It can be
            corrected only if no registry has been used, and once the status shows
            RegistryNotFound, which takes about 5 seconds
          rule: >-
            self.spec.registryRef == oldSelf.spec.registryRef || (has(oldSelf.status) &&
            !has(oldSelf.status.lastApplied) && !has(oldSelf.status.latestVersion) &&
            !has(oldSelf.status.earlierVersion) && !has(oldSelf.status.appliedSettings) &&
            !has(oldSelf.status.unansweredWrites) && has(oldSelf.status.conditions) &&
            oldSelf.status.conditions.exists(c, c.type == 'Ready' && c.reason == 'RegistryNotFound'))
    served: true
    storage: true
    subresources:
      status: {}
