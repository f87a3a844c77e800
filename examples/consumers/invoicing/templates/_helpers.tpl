{{/* The spec of a consumer. Takes the root context and one entry of .Values.reads. */}}
{{- define "invoicing.reads" -}}
{{- $root := index . 0 }}{{ $read := index . 1 -}}
registryRef: {{ toJson $root.Values.registryRef }}
subject: {{ quote $read.subject }}
contact: {{ quote $root.Values.contact }}
schemaType: {{ $read.schemaType }}
schema: {{ $root.Files.Get $read.file | required (printf "the chart has no file %s" $read.file) | toJson }}
{{- end }}

{{/* The pods' version label. It changes with any of the schema files. */}}
{{- define "invoicing.schemaHash" -}}
{{- $texts := list }}
{{- range .Values.reads }}{{ $texts = append $texts ($.Files.Get .file) }}{{ end }}
{{- toJson $texts | sha256sum | trunc 12 | quote }}
{{- end }}

{{/* The annotations of a resource that exists only before a rollout. Takes its position. */}}
{{- define "invoicing.beforeRollout" -}}
helm.sh/hook: pre-install,pre-upgrade
helm.sh/hook-weight: {{ quote . }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{/* A container's security context that meets the Pod Security level restricted. */}}
{{- define "invoicing.restricted" -}}
runAsNonRoot: true
{{- /* An image may name no user. OpenShift assigns one, and refuses a pod that names its own. */}}
{{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
runAsUser: 65532
{{- end }}
allowPrivilegeEscalation: false
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
{{- end }}
