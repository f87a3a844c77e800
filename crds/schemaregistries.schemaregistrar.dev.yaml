# Generated from src/api by: UPDATE_CRDS=1 cargo test --test offline pure::
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: schemaregistries.schemaregistrar.dev
spec:
  group: schemaregistrar.dev
  names:
    categories:
    - registrar
    kind: SchemaRegistry
    plural: schemaregistries
    shortNames:
    - rregistry
    singular: schemaregistry
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.implementation.name
      name: Implementation
      type: string
    - jsonPath: .status.implementation.version
      name: Version
      type: string
    - jsonPath: .status.compatibility
      name: Level
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.conditions[?(@.type=="IdsIntact")].status
      name: Intact
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .spec.urls[0]
      name: URL
      priority: 1
      type: string
    - jsonPath: .spec.management
      name: Management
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
          A connection to one Kafka Schema Registry. Schemas and SubjectConfigs of the
          same namespace name it in registryRef.
        properties:
          spec:
            description: >-
              A connection to one Kafka Schema Registry. Schemas and SubjectConfigs of the
              same namespace name it in registryRef.
            properties:
              access:
                description: "The namespaces that may use this registry, and their permissions. One rule must permit everything that a resource declares. Unset: nobody may use a ClusterSchemaRegistry. A SchemaRegistry serves only its own namespace, which these rules can restrict further."
                items:
                  description: Grants some namespaces the right to manage some subjects.
                  properties:
                    allow:
                      description: The values that those resources may declare.
                      properties:
                        block:
                          description: "Whether a SchemaConsumer may block the changes of a Schema in another namespace. The rule must list SchemaConsumer in resources. Unset: no."
                          type: boolean
                        compatibilityPolicies:
                          description: "The permitted values of compatibilityPolicy besides STRICT. LENIENT also permits LOGICAL and LOGICAL_V3, which include it. Unset: these three are permitted only if the level NONE is."
                          items:
                            enum:
                            - STRICT
                            - LENIENT
                            - LOGICAL
                            - LOGICAL_V3
                            type: string
                          maxItems: 4
                          type: array
                        deletionPolicies:
                          description: "The permitted deletion policies besides Retain. Unset: SoftDelete and Reset."
                          items:
                            enum:
                            - Retain
                            - SoftDelete
                            - HardDelete
                            - Reset
                            type: string
                          maxItems: 4
                          type: array
                        levels:
                          description: "The permitted compatibility levels. compatibilityGroup weakens the check, and needs NONE here. Unset: all, but no write may loosen a subject to below spec.global, or below the level of a Schema in another namespace."
                          items:
                            enum:
                            - NONE
                            - BACKWARD
                            - BACKWARD_TRANSITIVE
                            - FORWARD
                            - FORWARD_TRANSITIVE
                            - FULL
                            - FULL_TRANSITIVE
                            type: string
                          maxItems: 7
                          type: array
                        modes:
                          description: "The permitted subject modes. Unset: none."
                          items:
                            enum:
                            - READWRITE
                            - READONLY
                            - READONLY_OVERRIDE
                            - IMPORT
                            - FORWARD
                            type: string
                          maxItems: 5
                          type: array
                        override:
                          description: "Whether a Schema may use spec.override. Unset: no."
                          type: boolean
                      type: object
                    namespaceSelector:
                      description: The namespaces that the rule applies to. An empty selector matches all.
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
                            maxLength: 4096
                            type: string
                          description: >-
                            Labels that the namespace must have. Use kubernetes.io/metadata.name to select
                            by name.
                          maxProperties: 256
                          type: object
                      type: object
                    resources:
                      description: "The kinds that the rule grants: Schema, SubjectConfig, SchemaConsumer. Unset: Schema and SubjectConfig. A SchemaConsumer needs a rule only for allow.block."
                      items:
                        enum:
                        - Schema
                        - SubjectConfig
                        - SchemaConsumer
                        type: string
                      maxItems: 3
                      type: array
                    subjects:
                      description: "Subject patterns, with an asterisk for any text and ? for one character. {namespace} stands for the resource's namespace; separate it with a dot, slash, colon or underscore, and put no wildcard before it. Patterns are relative to spec.context; another context must be spelled out. Unset: all subjects of that context."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                  required:
                  - namespaceSelector
                  type: object
                maxItems: 256
                type: array
              auth:
                description: "Credentials: at most one of basic, bearer and oauth2. Secrets used for auth, headers or a client certificate must be in the namespace of a SchemaRegistry, or in the operator's for a ClusterSchemaRegistry, and have the label schemaregistrar.dev/credentials: \"true\"."
                properties:
                  basic:
                    description: HTTP basic authentication. On Confluent Cloud, the API key and secret.
                    properties:
                      passwordKey:
                        default: password
                        description: "The key of the password. Default: password."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      secretRef:
                        description: The Secret with the user name and password.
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
                      usernameKey:
                        default: username
                        description: "The key of the user name. Default: username."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                    required:
                    - secretRef
                    type: object
                  bearer:
                    description: "A bearer token: a static one, or a token of the operator's ServiceAccount."
                    properties:
                      identityPoolId:
                        description: >-
                          The identity pool on Confluent Cloud, such as pool-abcd. Sent as the header
                          Confluent-Identity-Pool-Id.
                        maxLength: 256
                        minLength: 1
                        type: string
                      logicalCluster:
                        description: >-
                          The registry's cluster id on Confluent Cloud, such as lsrc-abc123. Sent as the
                          header target-sr-cluster.
                        maxLength: 256
                        minLength: 1
                        type: string
                      secretRef:
                        description: The Secret with the token.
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
                      serviceAccountToken:
                        description: >-
                          The name of one of the chart's serviceAccount.tokens, in place of secretRef.
                          Only a ClusterSchemaRegistry may set it.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      tokenKey:
                        default: token
                        description: "The key of the token. Default: token."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: set exactly one of secretRef and serviceAccountToken
                      rule: has(self.secretRef) != has(self.serviceAccountToken)
                  oauth2:
                    description: The OAuth2 client credentials grant. Tokens are renewed before they expire.
                    properties:
                      audience:
                        description: >-
                          The API that the token is for, sent as the parameter audience. Auth0 requires
                          it.
                        maxLength: 2048
                        minLength: 1
                        type: string
                      clientAuthentication:
                        description: >-
                          Where the token request carries the client id and secret. Header (default) uses
                          basic authentication (client_secret_basic). Body uses form parameters
                          (client_secret_post).
                        enum:
                        - Header
                        - Body
                        type: string
                      clientId:
                        description: >-
                          The client id, in place of clientIdRef. With serviceAccountToken, Entra ID
                          needs one and Keycloak does not.
                        maxLength: 2048
                        minLength: 1
                        type: string
                      clientIdRef:
                        description: The Secret key with the client id.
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
                      clientSecretRef:
                        description: The Secret key with the client secret.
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
                      identityPoolId:
                        description: >-
                          The identity pool on Confluent Cloud, such as pool-abcd. Sent as the header
                          Confluent-Identity-Pool-Id.
                        maxLength: 256
                        minLength: 1
                        type: string
                      logicalCluster:
                        description: >-
                          The registry's cluster id on Confluent Cloud, such as lsrc-abc123. Sent as the
                          header target-sr-cluster.
                        maxLength: 256
                        minLength: 1
                        type: string
                      parameters:
                        additionalProperties:
                          maxLength: 2048
                          type: string
                        description: >-
                          Further parameters of the token request, such as resource. Everyone who can
                          read this resource can see them.
                        maxProperties: 16
                        type: object
                      scopes:
                        description: The scopes to request.
                        items:
                          description: One OAuth2 scope.
                          maxLength: 512
                          minLength: 1
                          type: string
                        maxItems: 32
                        type: array
                      serviceAccountToken:
                        description: >-
                          The name of one of the chart's serviceAccount.tokens, in place of
                          clientSecretRef. It is sent as the client assertion (RFC 7523). Only a ClusterSchemaRegistry
                          may set it.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      tokenUrl:
                        description: The token endpoint of the identity provider.
                        maxLength: 2048
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: tokenUrl must be an http:// or https:// URL without a user, password or fragment
                          rule: self.matches(r'^(?i:https?)://[^/?#@\s]+([/?][^#\s]*)?$')
                    required:
                    - tokenUrl
                    type: object
                    x-kubernetes-validations:
                    - message: set exactly one of clientSecretRef and serviceAccountToken
                      rule: has(self.clientSecretRef) != has(self.serviceAccountToken)
                    - message: set at most one of clientId and clientIdRef
                      rule: "!has(self.clientId) || !has(self.clientIdRef)"
                    - message: clientSecretRef needs clientId or clientIdRef
                      rule: "!has(self.clientSecretRef) || has(self.clientId) || has(self.clientIdRef)"
                type: object
                x-kubernetes-validations:
                - message: set at most one of basic, bearer and oauth2
                  rule: "(has(self.basic) ? 1 : 0) + (has(self.bearer) ? 1 : 0) + (has(self.oauth2) ? 1 : 0) <= 1"
              backup:
                description: >-
                  Backs up the whole registry, with its ids, to an object store. The operator
                  never restores.
                properties:
                  endpoint:
                    description: "The URL of the store, such as https://minio.example.com. Unset: the cloud provider's."
                    maxLength: 512
                    minLength: 1
                    type: string
                  intervalSeconds:
                    default: 3600
                    description: >-
                      Seconds between backups. One also starts within a minute of each new version of
                      a Schema. Default 3,600, 60 to 604,800.
                    format: int32
                    maximum: 604800
                    minimum: 60
                    type: integer
                  keep:
                    default: 30
                    description: >-
                      The number of backups to keep. An older one also stays while it is the newest
                      that holds some id. Default 30, 1 to 1,000.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  region:
                    description: "The region of an S3 bucket. Unset: us-east-1."
                    maxLength: 64
                    pattern: ^[-._A-Za-z0-9]+$
                    type: string
                  secretRef:
                    description: "A Secret with the store's keys, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. It needs the label schemaregistrar.dev/credentials: \"true\"."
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
                  url:
                    description: >-
                      A bucket and a prefix, such as s3://backups/registry-prod. The schemes are s3,
                      gs and az.
                    maxLength: 512
                    pattern: ^(s3|gs|az)://[-._A-Za-z0-9]+(/[-._=/A-Za-z0-9]*)?$
                    type: string
                  workloadIdentity:
                    description: >-
                      Whether to use the operator's own cloud identity instead of a Secret. Only a
                      ClusterSchemaRegistry may.
                    type: boolean
                required:
                - url
                type: object
                x-kubernetes-validations:
                - message: "set either secretRef or workloadIdentity: true"
                  rule: has(self.secretRef) != (has(self.workloadIdentity) && self.workloadIdentity)
              context:
                description: >-
                  The schema context of every subject of this connection, such as staging.
                  Immutable.
                maxLength: 200
                minLength: 1
                pattern: ^\.?[A-Za-z0-9_][-.A-Za-z0-9_]*$
                type: string
              disposable:
                description: >-
                  Whether the registry's data does not matter, as in one that is wiped every
                  night. Lost ids are then not looked for, and Schemas register their lost versions
                  again under new ids. Old messages may be misread.
                type: boolean
              driftCheckSeconds:
                default: 600
                description: >-
                  Seconds between drift checks of a subject that is in sync, or up to 10% less.
                  Default 600, 5 to 86,400.
                format: int32
                maximum: 86400
                minimum: 5
                type: integer
              global:
                description: >-
                  Settings of the whole registry, or of spec.context if that is set. Unset fields
                  are not managed.
                properties:
                  compatibility:
                    description: The level of subjects that have none of their own.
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
                    description: >-
                      The mode of subjects that have none of their own. IMPORT is set with
                      force=true, so it also applies to a registry that has versions, and deletes none.
                    enum:
                    - READWRITE
                    - READONLY
                    - READONLY_OVERRIDE
                    - IMPORT
                    - FORWARD
                    type: string
                  normalize:
                    description: Whether schemas are normalized on registration and lookup (Confluent).
                    type: boolean
                type: object
              headers:
                description: Extra headers for every registry request, at most 16.
                items:
                  description: A header that is sent with every registry request.
                  properties:
                    name:
                      description: The name of the header, such as X-Registry-GroupId.
                      maxLength: 256
                      minLength: 1
                      type: string
                    secretKeyRef:
                      description: The Secret key with the value.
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
                    value:
                      description: A literal value, visible to everyone who can read this resource.
                      maxLength: 4096
                      type: string
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of value and secretKeyRef
                    rule: has(self.value) != has(self.secretKeyRef)
                maxItems: 16
                type: array
              identity:
                description: "The name by which subject ownership identifies this registry. Set it if two registries report the same cluster id, to the same value on all resources for one registry. Unset: the cluster id, or else the URL."
                maxLength: 253
                minLength: 1
                type: string
              implementation:
                default: Auto
                description: "The registry product: Auto, Confluent, Karapace, Redpanda or Apicurio. Auto (default) detects it. Set it if a gateway prevents detection."
                enum:
                - Auto
                - Confluent
                - Karapace
                - Redpanda
                - Apicurio
                type: string
              levels:
                description: >-
                  Levels for groups of subjects, including those that other clients create. The
                  first matching entry applies, unless a SubjectConfig sets the subject's level.
                items:
                  description: One level for a group of subjects.
                  properties:
                    compatibility:
                      description: The level of those subjects.
                      enum:
                      - NONE
                      - BACKWARD
                      - BACKWARD_TRANSITIVE
                      - FORWARD
                      - FORWARD_TRANSITIVE
                      - FULL
                      - FULL_TRANSITIVE
                      type: string
                    loosen:
                      description: "Whether the level may replace one that rejects a change which it accepts. Default false: such subjects keep their level."
                      type: boolean
                    subjects:
                      description: >-
                        Subject patterns, with an asterisk for any text and ? for one character. They
                        match only within the registry's context.
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                  required:
                  - compatibility
                  - subjects
                  type: object
                maxItems: 64
                type: array
              limits:
                default:
                  maxInFlight: 16
                  requestsPerSecond: 1000
                  timeoutSeconds: 15
                description: The load that the operator may put on the registry.
                properties:
                  maxInFlight:
                    default: 16
                    description: The maximum number of subjects reconciled concurrently. Default 16, 1 to 1,024.
                    format: int32
                    maximum: 1024
                    minimum: 1
                    type: integer
                  requestsPerSecond:
                    default: 1000
                    description: >-
                      The maximum average request rate. Default 1,000, 1 to 100,000. Confluent Cloud
                      gets 20 instead, unless you set a value other than 100 or 1,000.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  timeoutSeconds:
                    default: 15
                    description: The timeout of one request, in seconds. Default 15, 1 to 120.
                    format: int32
                    maximum: 120
                    minimum: 1
                    type: integer
                type: object
              management:
                default: Full
                description: "Whether the operator writes to the registry. Full (default): it applies the resources. Observe: it only reports planned changes, in the column PLAN (-o wide)."
                enum:
                - Full
                - Observe
                type: string
              policies:
                description: >-
                  Standards for new versions. Every policy that matches a subject applies. Those
                  of a ClusterSchemaRegistry also apply to each SchemaRegistry for the same
                  registry.
                items:
                  description: >-
                    Rules for the new versions of some subjects. A violation counts unless the
                    previous version has it too.
                  properties:
                    contact:
                      description: >-
                        How to reach the policy's owners, such as a chat channel. It is shown with each
                        violation.
                      maxLength: 128
                      type: string
                    enforcement:
                      default: Warn
                      description: "Warn (default): a violation is reported. Block: the change is not registered."
                      enum:
                      - Warn
                      - Block
                      type: string
                    exceptions:
                      description: The subjects that need not follow one of the rules.
                      items:
                        description: Exempts some subjects from one rule.
                        properties:
                          reason:
                            description: Why the exception is needed.
                            maxLength: 1024
                            minLength: 1
                            type: string
                          rule:
                            description: >-
                              The rule, as a violation names it. The names failOn and require stand for all
                              their entries.
                            enum:
                            - minimumLevel
                            - schemaTypes
                            - failOn
                            - require
                            - fieldNames
                            - fields
                            - tags
                            - Documentation
                            - EnumDefault
                            - NullableDefault
                            - ExplicitAdditionalProperties
                            - RenameWithoutAlias
                            - NeedsAlias
                            - FullNameChanged
                            - EnumGrew
                            - EnumDefaultHides
                            - DefaultChanged
                            - DefaultRemoved
                            - LogicalTypeChanged
                            - AmbiguousUnion
                            - AcceptedThoughUnreadable
                            - PrecisionLost
                            - NumberNotReserved
                            - NumberReused
                            - NumberChanged
                            - ReservedReused
                            - ReservationDropped
                            - CardinalityChanged
                            - RequiredChanged
                            - PresenceDropped
                            - ValuesMayNotFit
                            - WireTypeChanged
                            - Renamed
                            - NotCompared
                            - IgnoredKeyword
                            - RequiredWithDefault
                            - BranchesOverlap
                            - InvalidElsewhere
                            - KeySchemaChanged
                            - FieldsShift
                            - MessagesShift
                            - BreaksTable
                            - ColumnWidened
                            type: string
                          subjects:
                            description: Subject patterns, as in the policy.
                            items:
                              maxLength: 1024
                              minLength: 1
                              type: string
                            maxItems: 64
                            minItems: 1
                            type: array
                        required:
                        - reason
                        - rule
                        - subjects
                        type: object
                      maxItems: 256
                      type: array
                    excludeSubjects:
                      description: Patterns of subjects that the policy does not apply to.
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                    failOn:
                      description: Advice codes that count as violations, such as RenameWithoutAlias.
                      items:
                        enum:
                        - RenameWithoutAlias
                        - NeedsAlias
                        - FullNameChanged
                        - EnumGrew
                        - EnumDefaultHides
                        - DefaultChanged
                        - DefaultRemoved
                        - LogicalTypeChanged
                        - AmbiguousUnion
                        - AcceptedThoughUnreadable
                        - PrecisionLost
                        - NumberNotReserved
                        - NumberReused
                        - NumberChanged
                        - ReservedReused
                        - ReservationDropped
                        - CardinalityChanged
                        - RequiredChanged
                        - PresenceDropped
                        - ValuesMayNotFit
                        - WireTypeChanged
                        - Renamed
                        - NotCompared
                        - IgnoredKeyword
                        - RequiredWithDefault
                        - BranchesOverlap
                        - InvalidElsewhere
                        - KeySchemaChanged
                        - FieldsShift
                        - MessagesShift
                        - BreaksTable
                        - ColumnWidened
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    fieldNames:
                      description: "The style of field names: snake_case or camelCase."
                      enum:
                      - snake_case
                      - camelCase
                      type: string
                    fields:
                      description: The fields that a schema must have at its top level.
                      items:
                        maxLength: 256
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    minimumLevel:
                      description: >-
                        A compatibility level that a change must pass too, whatever the subject's level
                        is. No setting is written.
                      enum:
                      - BACKWARD
                      - BACKWARD_TRANSITIVE
                      - FORWARD
                      - FORWARD_TRANSITIVE
                      - FULL
                      - FULL_TRANSITIVE
                      type: string
                    name:
                      description: The name by which messages refer to the policy.
                      maxLength: 63
                      minLength: 1
                      type: string
                    namespaceSelector:
                      description: "Limits the policy to the Schemas of these namespaces. Unset: all namespaces."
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
                            maxLength: 4096
                            type: string
                          description: >-
                            Labels that the namespace must have. Use kubernetes.io/metadata.name to select
                            by name.
                          maxProperties: 256
                          type: object
                      type: object
                    require:
                      description: "Documentation: types and fields have a description. EnumDefault: Avro enums have a default. NullableDefault: nullable Avro fields have a default. ExplicitAdditionalProperties: JSON objects state additionalProperties."
                      items:
                        enum:
                        - Documentation
                        - EnumDefault
                        - NullableDefault
                        - ExplicitAdditionalProperties
                        type: string
                      maxItems: 16
                      minItems: 1
                      type: array
                    schemaTypes:
                      description: The permitted formats.
                      items:
                        description: The format of a schema.
                        enum:
                        - AVRO
                        - JSON
                        - PROTOBUF
                        type: string
                      maxItems: 3
                      minItems: 1
                      type: array
                    subjects:
                      description: "Subject patterns, with an asterisk for any text and ? for one character. {namespace} stands for the Schema's namespace. They are relative to the registry's context; another context must be spelled out. Unset: all subjects."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    tags:
                      description: >-
                        The tags that fields with certain names must have, in the schema or in its
                        metadata.
                      items:
                        description: A tag that some fields must have.
                        properties:
                          fields:
                            description: Patterns of field names, with an asterisk for any text. Letter case is ignored.
                            items:
                              maxLength: 256
                              minLength: 1
                              type: string
                            maxItems: 64
                            minItems: 1
                            type: array
                          tag:
                            description: The tag, such as PII.
                            maxLength: 256
                            minLength: 1
                            type: string
                        required:
                        - fields
                        - tag
                        type: object
                      maxItems: 64
                      minItems: 1
                      type: array
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: >-
                      a policy needs a rule; add one of minimumLevel, schemaTypes, failOn, require,
                      fieldNames, fields, tags
                    rule: >-
                      has(self.minimumLevel) || has(self.schemaTypes) || has(self.failOn) ||
                      has(self.require) || has(self.fieldNames) || has(self.fields) || has(self.tags)
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              resetRemovedSettings:
                description: "Whether removing a declaration may also loosen a level, or lift a read-only mode. That can register a change that was rejected. Default false: a removal only undoes a loosening."
                type: boolean
              role:
                description: >-
                  Primary (default) or Replica. A replica is fed by another system and never
                  written to; a Schema is Ready once its version has arrived.
                enum:
                - Primary
                - Replica
                type: string
              tls:
                description: TLS settings for https:// URLs.
                properties:
                  caRef:
                    description: "The PEM certificates to trust for the registry. Unset: the system's CA bundle."
                    properties:
                      key:
                        default: ca.crt
                        description: "The key of the certificates. Default: ca.crt."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      kind:
                        default: Secret
                        description: Secret (default) or ConfigMap.
                        enum:
                        - Secret
                        - ConfigMap
                        type: string
                      name:
                        description: The name of the object, in the namespace of this resource.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                    required:
                    - name
                    type: object
                  clientCertificateRef:
                    description: A Secret with a certificate and its private key, for mutual TLS.
                    properties:
                      certificateKey:
                        description: "The key of the certificate, such as Strimzi's user.crt. Unset: tls.crt."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      name:
                        description: The name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      privateKeyKey:
                        description: "The key of the private key, such as Strimzi's user.key. Unset: tls.key."
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                    required:
                    - name
                    type: object
                  insecureSkipVerify:
                    default: false
                    description: "Accept any certificate from the registry. For testing only; reported as the condition Insecure. Default: false."
                    type: boolean
                  serverName:
                    description: "The name that the registry's certificate must have. Unset: the host of the URL."
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
              transientSubjects:
                description: >-
                  The subjects that applications delete permanently by themselves. These are
                  patterns, as in a policy. An id of only such subjects counts as deleted on purpose if
                  it disappears while the registry's counter is past it.
                items:
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 64
                type: array
              urls:
                description: >-
                  1 to 8 base URLs of one registry, such as http://registry.kafka:8081. When one
                  fails, the next is used. A path prefix is kept, as in
                  http://apicurio.kafka:8080/apis/ccompat/v7. A user or password in the URL is rejected.
                items:
                  description: "A base URL: http or https, host, port and path."
                  maxLength: 2048
                  minLength: 1
                  type: string
                  x-kubernetes-validations:
                  - message: >-
                      a URL must start with http:// or https:// and a host, such as
                      http://registry.kafka:8081
                    rule: self.matches(r'^(?i:https?)://[^/?#\s]')
                  - message: a URL must not contain a user or password; use spec.auth
                    rule: "!self.contains('@')"
                  - message: >-
                      a URL must not contain a query, fragment or whitespace; use the registry's base
                      URL
                    rule: "!self.matches(r'[?#\\s]')"
                  - message: not a valid URL; expected a form like http://registry.kafka:8081
                    rule: isURL(self) && url(self).getHostname() != ''
                  - message: the port must be a number from 1 to 65535
                    rule: "!isURL(self) || url(self).getPort() == '' || (url(self).getPort().size() <= 5 && int(url(self).getPort()) >= 1 && int(url(self).getPort()) <= 65535)"
                  - message: >-
                      a URL must not contain a context; remove everything from /contexts/ on, and set
                      spec.context
                    rule: "!self.matches(r'(?i)/contexts/([.:]|%2e|%3a)')"
                maxItems: 8
                minItems: 1
                type: array
              verdict:
                default: Auto
                description: "The checks that a change must pass. Auto (default): the registry's, and the operator's if it knows the registry's rules. Both: the operator's too, even for an unrecognised release. Registry: only the registry's; the operator just explains."
                enum:
                - Auto
                - Both
                - Registry
                type: string
            required:
            - urls
            type: object
            x-kubernetes-validations:
            - message: >-
                context is immutable, because changing it would move every subject; create
                another registry resource
              rule: >-
                has(self.context) == has(oldSelf.context) && (!has(self.context) ||
                self.context == oldSelf.context)
            - message: a disposable registry is not backed up; remove either disposable or backup
              rule: "!(has(self.disposable) && self.disposable && has(self.backup))"
            - message: >-
                only a ClusterSchemaRegistry may use serviceAccountToken; use one of those, or
                a Secret of this namespace
              rule: "!has(self.auth) || !((has(self.auth.bearer) && has(self.auth.bearer.serviceAccountToken)) || (has(self.auth.oauth2) && has(self.auth.oauth2.serviceAccountToken)))"
          status:
            default:
              observedGeneration: -1
            description: The observed state of the registry.
            properties:
              advice:
                description: Warnings about the settings that outlive their declaration.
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
                description: The level and mode that spec.global has applied, and the level before it.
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
              backup:
                description: The newest backup. Absent without spec.backup.
                properties:
                  highestId:
                    description: The highest id that the registry had issued, in any context.
                    format: int64
                    type: integer
                  highestIds:
                    description: >-
                      The highest id of each context, such as 12,:.eu:3. Absent if the list is too
                      long.
                    maxLength: 4096
                    type: string
                  object:
                    description: The URL of the object.
                    maxLength: 1024
                    type: string
                  subjects:
                    description: The number of subjects.
                    format: int64
                    type: integer
                  time:
                    description: When it was taken. It stays while the registry does not change.
                    maxLength: 64
                    type: string
                  versions:
                    description: The number of versions, including soft-deleted ones.
                    format: int64
                    type: integer
                required:
                - highestId
                - object
                - subjects
                - time
                - versions
                type: object
              compatibility:
                description: The compatibility level of subjects that have none of their own.
                enum:
                - NONE
                - BACKWARD
                - BACKWARD_TRANSITIVE
                - FORWARD
                - FORWARD_TRANSITIVE
                - FULL
                - FULL_TRANSITIVE
                type: string
              conditions:
                description: >-
                  Ready is always present after the first connection attempt. Stalled (a user has
                  to act) and Reconciling (in progress) are present while true, and BackedUp is
                  present with spec.backup. IdsIntact says whether every known schema id still stands
                  for its schema. LossRecorded is present during a loss, and holds the operator's
                  record of it.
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
              identity:
                description: >-
                  Identifies the registry across resources. It is spec.identity, else its cluster
                  id, else its URL.
                maxLength: 2048
                type: string
              implementation:
                description: The detected registry product.
                properties:
                  name:
                    description: "The product: Confluent, Karapace, Redpanda, Apicurio or Unknown."
                    maxLength: 64
                    type: string
                  profile:
                    description: The rule set that the operator's compatibility check uses.
                    maxLength: 64
                    type: string
                  version:
                    description: The release, if the registry reports it.
                    maxLength: 128
                    type: string
                required:
                - name
                type: object
              inheritedSettings:
                description: >-
                  Digests of the inherited settings that were copied to the subjects of
                  spec.levels.
                items:
                  maxLength: 64
                  type: string
                maxItems: 16
                type: array
              levels:
                description: >-
                  The result of each entry of spec.levels at the last drift check. The condition
                  LevelsApplied sums them up.
                items:
                  description: The result of one entry of spec.levels.
                  properties:
                    inSync:
                      description: How many of them have the entry's level.
                      format: int64
                      type: integer
                    leftAlone:
                      description: The others, by cause.
                      items:
                        description: The subjects that did not get an entry's level, for one cause.
                        properties:
                          cause:
                            description: >-
                              SubjectConfig, Stricter, WouldLoosen, Unreadable, Override, Waiting, Planned or
                              Failed.
                            maxLength: 64
                            type: string
                          count:
                            description: The number of subjects.
                            format: int64
                            type: integer
                          examples:
                            description: The first three of them.
                            items:
                              maxLength: 256
                              type: string
                            maxItems: 3
                            type: array
                        required:
                        - cause
                        - count
                        - examples
                        type: object
                      maxItems: 16
                      type: array
                    matched:
                      description: The number of subjects for which this is the first matching entry.
                      format: int64
                      type: integer
                    subjects:
                      description: The entry's patterns.
                      items:
                        maxLength: 1024
                        type: string
                      maxItems: 64
                      type: array
                  required:
                  - inSync
                  - matched
                  - subjects
                  type: object
                maxItems: 64
                type: array
              loosenedSubjects:
                description: >-
                  The first 128 subjects whose level a Schema has loosened. It may be deleted
                  while no operator runs.
                items:
                  description: A subject to which a Schema has given a weaker level.
                  properties:
                    appliedSettings:
                      description: The record in the Schema's status.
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
                    subject:
                      description: The subject.
                      maxLength: 1024
                      type: string
                  required:
                  - appliedSettings
                  - subject
                  type: object
                maxItems: 128
                type: array
              looseningLevels:
                description: >-
                  The entries of spec.levels with loosen. A removed one stays here while a
                  subject keeps its looser level.
                items:
                  description: One level for a group of subjects.
                  properties:
                    compatibility:
                      description: The level of those subjects.
                      enum:
                      - NONE
                      - BACKWARD
                      - BACKWARD_TRANSITIVE
                      - FORWARD
                      - FORWARD_TRANSITIVE
                      - FULL
                      - FULL_TRANSITIVE
                      type: string
                    loosen:
                      description: "Whether the level may replace one that rejects a change which it accepts. Default false: such subjects keep their level."
                      type: boolean
                    subjects:
                      description: >-
                        Subject patterns, with an asterisk for any text and ? for one character. They
                        match only within the registry's context.
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                  required:
                  - compatibility
                  - subjects
                  type: object
                maxItems: 128
                type: array
              loss:
                description: The record of a loss, for as long as it stops writes.
                properties:
                  awaitedIds:
                    description: The ids that have to stand for their schemas again.
                    maxLength: 32768
                    type: string
                  epoch:
                    description: The accept-identity annotation at the time. Another value accepts the loss.
                    maxLength: 32768
                    type: string
                  highestIds:
                    description: The highest id that each context lost.
                    maxLength: 32768
                    type: string
                type: object
              mode:
                description: The mode of subjects that have none of their own.
                enum:
                - READWRITE
                - READONLY
                - READONLY_OVERRIDE
                - IMPORT
                - FORWARD
                type: string
              observedGeneration:
                description: The generation that the status describes; -1 before the first reconcile.
                format: int64
                type: integer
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
        title: SchemaRegistry
        type: object
    served: true
    storage: true
    subresources:
      status: {}
