# Generated from src/api by: UPDATE_CRDS=1 cargo test --test pure
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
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
    - jsonPath: .spec.schemaType
      name: Type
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
        description: What the latest version of one subject of a Kafka Schema Registry is to be.
        properties:
          spec:
            description: What the latest version of one subject of a registry is to be.
            properties:
              acknowledge:
                description: Advice of status.advice that was read and accepted, and is not reported again.
                items:
                  description: Advice that was read and accepted.
                  properties:
                    code:
                      description: The code of the advice, such as RenameWithoutAlias.
                      maxLength: 64
                      minLength: 1
                      pattern: ^[A-Z][A-Za-z]*$
                      type: string
                    path:
                      description: "The path of the advice, such as /fields/1. Unset: wherever it is."
                      maxLength: 512
                      type: string
                    reason:
                      description: Why it is accepted, for those who read this later.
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
                description: "What to do with a subject whose versions this resource did not make. IfLatest (default): take it over only if this schema is its latest version. Update: take it over, and make this schema its next version."
                enum:
                - IfLatest
                - Update
                type: string
              compatibility:
                description: "The compatibility level for changes of this schema. Without a SubjectConfig it is set as the subject's level. With one, a change must pass both. Unset: not managed; the registry keeps its level."
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              driftPolicy:
                default: Report
                description: "What to do when someone else registers a newer version. Report (default): say so, and write nothing. Revert: make this schema the latest version again, if it is compatible and the registry can do that (Confluent from 7.6.4 on); else as Report. Ignore: accept the newer version."
                enum:
                - Report
                - Revert
                - Ignore
                type: string
              normalize:
                description: "Whether the registry normalizes the text before it stores it. Unset: the registry's configuration decides."
                type: boolean
              references:
                description: Other schemas that the text uses, at most 100. List direct references only.
                items:
                  description: Another schema that this schema uses.
                  properties:
                    follow:
                      default: OnOwnChange
                      description: "When to use a newer version of a schemaRef or latest reference. OnOwnChange (default): the next time this schema changes. Always: immediately, as a new version of this schema, if that is compatible."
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
              schema:
                description: "The text of the schema, at most 524,288 characters. A changed text becomes a new version only if it is another schema: indentation and the order of keys make none, and comments in Protobuf neither. Above 256 KiB, kubectl apply needs --server-side."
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
                description: "The subject, such as orders-value, as the registry spells it. Immutable. Unset: the name of this resource."
                maxLength: 1024
                minLength: 1
                type: string
            type: object
            x-kubernetes-validations:
            - message: registryRef is immutable; create another Schema for another registry
              rule: self.registryRef == oldSelf.registryRef
            - message: subject is immutable; create another Schema for another subject
              rule: >-
                has(self.subject) == has(oldSelf.subject) && (!has(self.subject) ||
                self.subject == oldSelf.subject)
            - message: set exactly one of schema and schemaFrom
              rule: has(self.schema) != has(self.schemaFrom)
          status:
            default:
              observedGeneration: -1
            description: What the registry holds for the subject, and how the schema stands to it.
            properties:
              advice:
                description: >-
                  What is worth knowing about the schema or its last change, though it stops
                  nothing. A long list is cut.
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
                description: How the schema stands to the compatibility level in force.
                properties:
                  comparedVersions:
                    description: The versions that the schema was compared with, such as 3, or 1, 2, 3.
                    maxLength: 256
                    type: string
                  compatible:
                    description: >-
                      Whether the schema passes the level, as a change of the versions before it.
                      False for a version that was taken under another level and is known to break this
                      one. Absent while it is not judged.
                    type: boolean
                  level:
                    description: >-
                      The level that the schema is held to. It is in force, unless levelSource says
                      otherwise.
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
                    description: "Where the level comes from: Subject, Global or RegistryDefault. Planned: a SubjectConfig would set it, which management: Observe keeps from being written. SubjectConfig: one demands it, and the registry does not hold it. Schema: spec.compatibility is stricter than the registry. Unknown: the account may not read the level."
                    maxLength: 64
                    type: string
                  levels:
                    description: What each of the seven levels would say to the last change.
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
                      Who is upgraded first. ConsumersFirst, ProducersFirst, AnyOrder or Coordinated,
                      for the last change.
                    maxLength: 64
                    type: string
                  violations:
                    description: >-
                      What breaks, one entry a violation. A long list is cut; the summary says how
                      many there are.
                    items:
                      description: One thing that breaks.
                      properties:
                        hint:
                          description: What would mend it, where a change of the schema does.
                          maxLength: 512
                          type: string
                        message:
                          description: "What breaks: in our own words where our own check finds it too, else in the registry's."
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
                  What is true of the resource. Ready and Compatible are always there once it was
                  looked at; Stalled (only a person can help), Reconciling (work is under way) and
                  Drifted (someone else registered a version) while true.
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
              configMapVersion:
                description: The resourceVersion of the schemaFrom ConfigMap that this status describes.
                maxLength: 64
                type: string
              id:
                description: >-
                  The registry's id of the latest version, which every message written with it
                  carries.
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
                  The version that this resource last registered, or found to be its schema. It
                  stays while a change is refused.
                properties:
                  fingerprint:
                    description: The same for every text of the same schema, however it is formatted.
                    maxLength: 128
                    type: string
                  id:
                    description: The registry's id of the version.
                    format: int64
                    type: integer
                  stored:
                    description: The fingerprint of what the registry keeps for it, where that is another text.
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
              observedGeneration:
                description: The generation that the status speaks of; -1 before the first look.
                format: int64
                type: integer
              observedUid:
                description: >-
                  The UID of the object that this status was written for. It differs if the
                  status was restored from a backup.
                maxLength: 64
                type: string
              plan:
                description: "What would be written, where the registry has management: Observe."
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
                description: >-
                  When the operator put its version back over someone else's, within the last
                  hour.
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
        title: Schema
        type: object
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
