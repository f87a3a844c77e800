{{/* At most 63 characters, and no hyphen at the end. */}}
{{- define "schema-registrar.cut" -}}
{{- regexReplaceAll "-+$" (trunc 63 .) "" -}}
{{- end -}}

{{/*
The name of most objects: RELEASE-CHART, or only RELEASE if that contains the chart's name.
A release may be named 1.2, but a Service's name must begin with a letter and have no dots.
*/}}
{{- define "schema-registrar.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- $full := printf "%s-%s" .Release.Name $name -}}
{{- if .Values.fullnameOverride -}}
{{- $full = .Values.fullnameOverride -}}
{{- else if contains $name .Release.Name -}}
{{- $full = .Release.Name -}}
{{- end -}}
{{- if regexMatch "^[0-9]" $full -}}
{{- $full = printf "r%s" $full -}}
{{- end -}}
{{- include "schema-registrar.cut" (replace "." "-" $full) -}}
{{- end -}}

{{/* The name of cluster-scoped objects. It includes the namespace, because two releases may have the same name. */}}
{{- define "schema-registrar.clustername" -}}
{{- printf "%s-%s" .Release.Namespace (include "schema-registrar.fullname" .) -}}
{{- end -}}

{{/* The labels that select this release's pods. Never change them: a Deployment's selector is immutable. */}}
{{- define "schema-registrar.selector" -}}
app.kubernetes.io/name: {{ include "schema-registrar.cut" (default .Chart.Name .Values.nameOverride) | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "schema-registrar.labels" -}}
{{ include "schema-registrar.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service | quote }}
helm.sh/chart: {{ include "schema-registrar.cut" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") | quote }}
{{- end -}}

{{- define "schema-registrar.image" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}
{{- end -}}

{{- define "schema-registrar.metadata" -}}
name: {{ include "schema-registrar.fullname" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "schema-registrar.labels" . | nindent 2 }}
{{- end -}}

{{- define "schema-registrar.serviceAccountName" -}}
{{- (.Values.serviceAccount).name | default (ternary (include "schema-registrar.fullname" .) "default" (eq (.Values.serviceAccount).create true)) -}}
{{- end -}}

{{- define "schema-registrar.subjects" -}}
subjects:
- kind: ServiceAccount
  name: {{ include "schema-registrar.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
{{- end -}}

{{/* The watched namespaces, separated by commas. Empty means all. */}}
{{- define "schema-registrar.namespaces" -}}
{{- join "," (.Values.watchNamespaces | default list) | default (ternary .Release.Namespace "" (eq (.Values.rbac).namespaced true)) -}}
{{- end -}}

{{/* How the API server calls the webhook, and for which resources. */}}
{{- define "schema-registrar.webhook" -}}
admissionReviewVersions: [v1]
sideEffects: None
timeoutSeconds: 5
clientConfig:
  service: {name: {{ include "schema-registrar.fullname" . | quote }}, namespace: {{ .Release.Namespace | quote }}, path: /validate, port: 443}
  {{- if .Values.webhook.secretName }}
  caBundle: {{ required "webhook.secretName needs webhook.caBundle" .Values.webhook.caBundle | b64enc }}
  {{- end }}
rules:
- apiGroups: [schemaregistrar.dev]
  apiVersions: [v1alpha1]
  resources: [schemaconsumers, schemas, subjectconfigs]
  operations: [CREATE, UPDATE]
{{- with include "schema-registrar.namespaces" . }}
namespaceSelector:
  matchExpressions:
  - {key: kubernetes.io/metadata.name, operator: In, values: {{ splitList "," . | toJson }}}
{{- end }}
{{- end -}}
