{{- /* The generated files stay outside templates, so that Helm leaves the braces in a schema's text alone. */}}
{{- $hasSchema := false }}
{{- range $path, $_ := .Files.Glob "manifests/*.yaml" }}
{{- $resource := $.Files.Get $path | fromYaml }}
{{- $hasSchema = or $hasSchema (eq $resource.kind "Schema") }}
{{- /* A preview reads its own Kafka, so it is no consumer of production's subjects. */}}
{{- if not (or (eq $resource.kind "Kustomization") (and $.Values.preview (eq $resource.kind "SchemaConsumer"))) }}
{{- if $.Values.preview }}
{{- $_ := set $resource.spec "registryRef" (dict "kind" "ClusterSchemaRegistry" "name" "previews") }}
{{- $_ := set $resource.spec "subject" (printf ":.%s:%s" $.Release.Namespace $resource.spec.subject) }}
{{- if eq $resource.kind "Schema" }}
{{- $_ := mergeOverwrite $resource.spec (dict "compatibility" "NONE" "adoption" "Update") }}
{{- end }}
{{- end }}
---
{{ toYaml $resource }}
{{- end }}
{{- end }}
{{- if not $hasSchema }}
{{- fail "the chart's folder manifests has no Schema; set \"output: chart/manifests\" in registrar.yaml, run schema-registrar generate, and commit the files" }}
{{- end }}
