# The platform's manifest: one registry for all teams, and another for their previews.
# docs/guides/share-a-registry.md explains it. Each team's pull request check reads it too.
apiVersion: schemaregistrar.dev/v1alpha1
kind: ClusterSchemaRegistry
metadata:
  name: main
spec:
  urls: ["https://schema-registry.example.com"]
  auth:
    basic: {secretRef: {name: registry}}
  # Change only the level's name. "*level" below repeats it, so that no team can declare less.
  global: {compatibility: &level BACKWARD}
  # Subjects that Kafka Streams or a connector's clean-up deletes permanently. Unlisted, that can look like lost ids, which stops all writes.
  transientSubjects: ["*-changelog-*", "*-repartition-*", "test-connector.*"]
  # Add no rule for a context: Confluent answers production's lookups from other contexts too.
  access:
    - namespaceSelector: {}
      subjects: ["{namespace}.*", "{namespace}/*"]
      allow:
        levels: [*level, FULL_TRANSITIVE]
        # Lets a team add an optional property to an open JSON Schema, on Confluent 8.0.3 and later.
        # LENIENT also accepts removing a property from a closed one, and narrowing additionalProperties.
        compatibilityPolicies: [LENIENT]
        deletionPolicies: []
---
# Only for previews. This must be another server than the one above, with its own storage.
apiVersion: schemaregistrar.dev/v1alpha1
kind: ClusterSchemaRegistry
metadata:
  name: previews
spec:
  urls: ["https://preview-registry.example.com"]
  disposable: true
  # Each namespace has a schema context with its name, in which any level is allowed.
  access:
    - namespaceSelector: {}
      subjects: [":.{namespace}:*"]
      allow: {override: true}
