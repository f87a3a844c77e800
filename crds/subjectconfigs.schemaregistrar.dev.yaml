# Generated from src/api by: UPDATE_CRDS=1 cargo test --test offline pure::
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: subjectconfigs.schemaregistrar.dev
spec:
  group: schemaregistrar.dev
  names:
    categories:
    - registrar
    kind: SubjectConfig
    plural: subjectconfigs
    shortNames:
    - rsubject
    singular: subjectconfig
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.subject
      name: Subject
      type: string
    - jsonPath: .spec.compatibility
      name: Level
      type: string
    - jsonPath: .status.compatibility.level
      name: In-Force
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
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
        description: The configuration of one subject in a Kafka schema registry.
        properties:
          spec:
            description: The configuration of one subject.
            properties:
              alias:
                description: >-
                  Makes this subject another name for the given one. An empty string removes the
                  alias.
                maxLength: 1024
                type: string
              compatibility:
                description: "The compatibility level. BACKWARD: the new version can read data written with the latest. FORWARD: the latest can read data written with the new version. FULL: both. BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE, FULL_TRANSITIVE: the same against every version. NONE: no check. Unset: not managed."
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              compatibilityGroup:
                description: >-
                  A metadata property; only versions with the same value are compared. An empty
                  string removes it.
                maxLength: 256
                type: string
              compatibilityPolicy:
                description: >-
                  STRICT, LENIENT, LOGICAL or LOGICAL_V3. LENIENT accepts new optional properties
                  in an open JSON Schema. LOGICAL adds the registry's checks for Flink and Iceberg
                  v2 to that, and LOGICAL_V3 those for Iceberg v3.
                enum:
                - STRICT
                - LENIENT
                - LOGICAL
                - LOGICAL_V3
                type: string
              defaultMetadata:
                description: Metadata that a new version gets unless it sets its own.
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
              defaultRuleSet:
                description: Rules that a new version gets unless it sets its own.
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
              deletionPolicy:
                description: "The effect of deleting this resource. Retain keeps the settings. Reset restores the inherited value of each setting that still has the declared one. Unset: like Retain, but a level that this resource has loosened, or a policy other than STRICT that it has set, is put back. Warning: with force enabled, Flux deletes this resource whenever an edit of it is invalid, so a typo runs this policy."
                enum:
                - Retain
                - Reset
                type: string
              mode:
                description: >-
                  READWRITE, READONLY, READONLY_OVERRIDE or IMPORT. Like all settings, it is not
                  managed if unset. IMPORT is set with force=true, so it also applies to a subject
                  that has versions, and deletes none.
                enum:
                - READWRITE
                - READONLY
                - READONLY_OVERRIDE
                - IMPORT
                - FORWARD
                type: string
              normalize:
                description: Whether schemas are normalized on registration and lookup.
                type: boolean
              overrideMetadata:
                description: Metadata that takes precedence over a new version's.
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
              overrideRuleSet:
                description: Rules that take precedence over a new version's.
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
              subject:
                description: "The subject, such as orders-value. Immutable. Unset: the name of this resource."
                maxLength: 1024
                minLength: 1
                type: string
              validateFields:
                description: Whether the registry rejects the use of reserved fields.
                type: boolean
              validateRules:
                description: Whether the registry validates data contract rules.
                type: boolean
            type: object
          status:
            default:
              observedGeneration: -1
            description: The observed configuration of the subject.
            properties:
              advice:
                description: Warnings about the subject's configuration.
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
                description: The level and mode that this resource has applied, and the level before it.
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
              compatibility:
                description: >-
                  The effective compatibility level when last read; for an alias, its target's.
                  Absent if the account cannot read it.
                properties:
                  level:
                    description: The effective level.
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
                    description: "Where the level comes from: Subject, Global or RegistryDefault."
                    maxLength: 64
                    type: string
                required:
                - level
                - levelSource
                type: object
              conditions:
                description: >-
                  Ready is always present after the first reconcile. Stalled (a user has to act),
                  DeadlineExceeded (a wait has lasted too long) and Reconciling (in progress) are
                  present while true.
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
              history:
                description: The result of checking the existing versions against the level.
                properties:
                  advice:
                    description: "Warnings about the history. SubjectFrozen: no new version could pass the level."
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
                  comparedVersions:
                    description: The versions that were checked, such as 1, 2, 3.
                    maxLength: 256
                    type: string
                  level:
                    description: The level that they were checked against.
                    enum:
                    - NONE
                    - BACKWARD
                    - BACKWARD_TRANSITIVE
                    - FORWARD
                    - FORWARD_TRANSITIVE
                    - FULL
                    - FULL_TRANSITIVE
                    type: string
                  summary:
                    description: The finding in one line.
                    maxLength: 1024
                    type: string
                  violations:
                    description: The violations of the level. A long list is truncated.
                    items:
                      description: A violation between two existing versions.
                      properties:
                        against:
                          description: The earlier version.
                          format: int64
                          type: integer
                        message:
                          description: The change and its consequence.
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
                          description: The later version.
                          format: int64
                          type: integer
                      required:
                      - against
                      - message
                      - rule
                      - version
                      type: object
                    maxItems: 20
                    type: array
                required:
                - level
                - summary
                type: object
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
              observedGeneration:
                description: The generation that the status describes; -1 before the first reconcile.
                format: int64
                type: integer
              ownedElsewhere:
                description: "During a SubjectConflict: whether the subject's owner is in another namespace."
                type: boolean
              plan:
                description: "The pending change, if the registry has management: Observe."
                maxLength: 1024
                type: string
              putBacks:
                description: The times at which an external change was reverted, within the last hour.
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
            type: object
        required:
        - spec
        title: SubjectConfig
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec
          message: subject is immutable; create another SubjectConfig for another subject
          rule: "(has(self.spec.subject) ? self.spec.subject : self.metadata.name) == (has(oldSelf.spec.subject) ? oldSelf.spec.subject : oldSelf.metadata.name)"
        - fieldPath: .spec
          message: >-
            registryRef is immutable; create another SubjectConfig for another registry. It
            can be corrected only if no registry has been used, and once the status shows
            RegistryNotFound, which takes about 5 seconds
          rule: >-
            self.spec.registryRef == oldSelf.spec.registryRef || (has(oldSelf.status) &&
            !has(oldSelf.status.compatibility) && !has(oldSelf.status.appliedSettings) &&
            !has(oldSelf.status.unansweredWrites) && has(oldSelf.status.conditions) &&
            oldSelf.status.conditions.exists(c, c.type == 'Ready' && c.reason == 'RegistryNotFound'))
    served: true
    storage: true
    subresources:
      status: {}
