{{- if and (.Values.rbac).aggregate (not .Values.rbac.namespaced) .Values.rbac.create }}
{{- range $role := list "view" "edit" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ printf "%s-%s" (include "schema-registrar.clustername" $) $role | quote }}
  labels:
    {{- include "schema-registrar.labels" $ | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
rules:
- apiGroups: [schemaregistrar.dev]
  {{- if eq $role "view" }}
  resources: [schemaconsumers, schemaregistries, schemas, subjectconfigs]
  verbs: [get, list, watch]
  {{- else }}
  # Not SchemaRegistries, which make the operator call any URL.
  resources: [schemaconsumers, schemas, subjectconfigs]
  verbs: [create, update, patch, delete, deletecollection]
  {{- end }}
{{- end }}
{{- end }}
