{{- if (.Values.rbac).create }}
{{- $all := not (.Values.rbac).namespaced }}
{{- $kind := ternary "ClusterRole" "Role" $all }}
{{- range ternary (list "") (splitList "," (include "schema-registrar.namespaces" .)) $all }}
---
# Exactly what the operator does. It never changes a spec.
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ include "schema-registrar.clustername" $ | quote }}
  {{- if not $all }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "schema-registrar.labels" $ | nindent 4 }}
rules:
- apiGroups: [schemaregistrar.dev]
  resources: [{{ if $all }}clusterschemaregistries, {{ end }}schemaconsumers, schemaregistries, schemas, subjectconfigs]
  verbs: [get, list, watch]
- apiGroups: [schemaregistrar.dev]
  resources: [{{ if $all }}clusterschemaregistries/status, {{ end }}schemaconsumers/status, schemaregistries/status, schemas/status, subjectconfigs/status]
  verbs: [patch]
# For the finalizer of a deletion policy.
- apiGroups: [schemaregistrar.dev]
  resources: [schemas, subjectconfigs]
  verbs: [patch]
{{- if $all }}
# For the namespace selectors of access rules.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list, watch]
{{- end }}
{{- if not $.Values.denyNamespacedRegistries }}
# Only the Secrets that a SchemaRegistry names. They cannot be listed or watched.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
{{- end }}
# For schemaFrom and caRef. List and watch request metadata only.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
{{- if $.Values.rbac.readPods }}
# Only the pods that a SchemaConsumer selects, to follow its rollout.
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
{{- end }}
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ include "schema-registrar.clustername" $ | quote }}
  {{- if not $all }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "schema-registrar.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ include "schema-registrar.clustername" $ | quote }}
{{ include "schema-registrar.subjects" $ }}
{{- end }}
{{- end }}
