# Exactly what the operator does. It never writes to a spec.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "schema-registrar.clustername" . | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
rules:
- apiGroups: [schemaregistrar.dev]
  resources: [clusterschemaregistries, schemaregistries, schemas, subjectconfigs]
  verbs: [get, list, watch]
- apiGroups: [schemaregistrar.dev]
  resources: [clusterschemaregistries/status, schemaregistries/status, schemas/status, subjectconfigs/status]
  verbs: [patch]
# For the finalizer of a deletion policy.
- apiGroups: [schemaregistrar.dev]
  resources: [schemas, subjectconfigs]
  verbs: [patch]
# For the namespace selectors of access rules.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list, watch]
# Only the Secrets that a SchemaRegistry names. They cannot be listed or watched.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
# For schemaFrom and caRef. List and watch request metadata only.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
