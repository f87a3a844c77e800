{{- /* Without these keys, the upgrade would delete the account, its roles or the pods. */ -}}
{{- if has nil (list (.Values.serviceAccount).create (.Values.rbac).create (.Values.rbac).readPods .Values.replicaCount) -}}
{{- fail "the values lack serviceAccount.create, rbac.create, rbac.readPods or replicaCount, as after --reuse-values from an older chart; upgrade with --reset-then-reuse-values" -}}
{{- end -}}
{{- if .Values.serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "schema-registrar.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
# The operator's pod asks for its token itself.
automountServiceAccountToken: false
{{- end }}
