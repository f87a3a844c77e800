{{- if (.Values.rbac).create -}}
# The operator's rights in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [{{ include "schema-registrar.fullname" . | quote }}]
  verbs: [get, update]
{{- if .Values.denyNamespacedRegistries }}
# A ClusterSchemaRegistry has its Secrets here, so the operator needs no others.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "schema-registrar.fullname" . | quote }}
{{ include "schema-registrar.subjects" . }}
{{- end }}
