# Generated from src/api by: UPDATE_CRDS=1 cargo test --test pure
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
        description: "How one subject of a Kafka Schema Registry may change: its compatibility level."
        properties:
          spec:
            description: "How one subject of a registry may change: its compatibility level."
            properties:
              compatibility:
                description: "How far the next version of the subject may differ from what it has. BACKWARD: readers with the next version can read what was written with the latest. FORWARD: readers with the latest can read what is written with the next. FULL: both. BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE, FULL_TRANSITIVE: the same with every version, not only the latest. NONE: anything goes. Unset: not managed, what the registry has stays."
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              registryRef:
                default:
                  kind: SchemaRegistry
                  name: default
                description: "The registry that holds the subject. Immutable. Default: the SchemaRegistry named default in the same namespace."
                properties:
                  kind:
                    default: SchemaRegistry
                    description: "The kind of the registry resource. Default: SchemaRegistry."
                    enum:
                    - SchemaRegistry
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
                description: "The subject, such as orders-value, as the registry spells it. Immutable. Unset: the name of this resource."
                maxLength: 1024
                minLength: 1
                type: string
            type: object
            x-kubernetes-validations:
            - message: registryRef is immutable; create another SubjectConfig for another registry
              rule: self.registryRef == oldSelf.registryRef
            - message: subject is immutable; create another SubjectConfig for another subject
              rule: >-
                has(self.subject) == has(oldSelf.subject) && (!has(self.subject) ||
                self.subject == oldSelf.subject)
          status:
            default:
              observedGeneration: -1
            description: What the registry holds for the subject.
            properties:
              advice:
                description: Warnings about the subject's configuration.
                items:
                  description: One thing worth knowing.
                  properties:
                    code:
                      description: One word for it, such as RegistryIgnoredChange.
                      maxLength: 64
                      type: string
                    message:
                      description: What it means and what can be done.
                      maxLength: 1024
                      type: string
                    path:
                      description: >-
                        Where in the schema, such as /fields/1. Absent where it is about the schema as
                        a whole.
                      maxLength: 512
                      type: string
                  required:
                  - code
                  - message
                  type: object
                maxItems: 32
                type: array
              compatibility:
                description: The compatibility level in force when last read.
                properties:
                  level:
                    description: The level in force.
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
                  What is true of the resource. Ready is always there once it was looked at;
                  Stalled (only a person can help) and Reconciling (work is under way) while true.
                items:
                  description: One aspect of the resource's state.
                  properties:
                    lastTransitionTime:
                      description: When the status last changed.
                      format: date-time
                      maxLength: 64
                      type: string
                    message:
                      description: "One line for a person: what is the case, and what to do about it."
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: The generation of the resource that the condition speaks of.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: One word that says why.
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
                      description: The aspect, such as Ready, Compatible, Stalled, Reconciling or Drifted.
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
                description: How the versions that the subject had stand to the level that it was given.
                properties:
                  advice:
                    description: "What is worth knowing about the versions together. SubjectFrozen: no next version could pass."
                    items:
                      description: One thing worth knowing.
                      properties:
                        code:
                          description: One word for it, such as RegistryIgnoredChange.
                          maxLength: 64
                          type: string
                        message:
                          description: What it means and what can be done.
                          maxLength: 1024
                          type: string
                        path:
                          description: >-
                            Where in the schema, such as /fields/1. Absent where it is about the schema as
                            a whole.
                          maxLength: 512
                          type: string
                      required:
                      - code
                      - message
                      type: object
                    maxItems: 32
                    type: array
                  comparedVersions:
                    description: The versions that were looked at, such as 1, 2, 3.
                    maxLength: 256
                    type: string
                  level:
                    description: The level that they were held to.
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
                    description: >-
                      What breaks the level. A long list is cut; the summary says how many versions
                      there are.
                    items:
                      description: One thing that breaks a level within a history.
                      properties:
                        against:
                          description: The earlier version, against which the later one breaks the level.
                          format: int64
                          type: integer
                        message:
                          description: What breaks.
                          maxLength: 1024
                          type: string
                        path:
                          description: Where in the schema, such as /fields/2.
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
                description: The generation that the status speaks of; -1 before the first look.
                format: int64
                type: integer
              plan:
                description: "What would be written, where the registry has management: Observe."
                maxLength: 1024
                type: string
              putBacks:
                description: When someone else's change of the level was undone, within the last hour.
                items:
                  description: One such moment.
                  format: date-time
                  maxLength: 64
                  type: string
                maxItems: 8
                type: array
              subject:
                description: The subject that was looked at in the registry.
                maxLength: 1024
                type: string
            type: object
        required:
        - spec
        title: SubjectConfig
        type: object
    served: true
    storage: true
    subresources:
      status: {}
