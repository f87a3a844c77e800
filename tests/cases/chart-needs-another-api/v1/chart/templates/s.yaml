{{- if .Capabilities.APIVersions.Has "kafka.strimzi.io/v1beta2" }}
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  compatibility: FULL
  schema: {{ .Files.Get "parcel.avsc" | toJson }}
{{- end }}
