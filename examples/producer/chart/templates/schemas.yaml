{{- /* The generated files stay outside templates, so that Helm leaves the braces in a schema's text alone. */}}
{{- range $path, $_ := .Files.Glob "manifests/*.yaml" }}
{{- $resource := $.Files.Get $path | fromYaml }}
{{- if ne $resource.kind "Kustomization" }}
{{- if $.Values.preview }}
{{- $_ := set $resource.spec "subject" (printf ":.%s:%s" $.Release.Namespace $resource.spec.subject) }}
{{- if eq $resource.kind "Schema" }}
{{- $_ := mergeOverwrite $resource.spec (dict "compatibility" "NONE" "adoption" "Update") }}
{{- end }}
{{- end }}
---
{{ toYaml $resource }}
{{- end }}
{{- end }}
