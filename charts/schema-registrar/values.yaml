# The image of the operator. No public image exists yet: build one and name it here.
image:
  repository: schema-registrar
  # Default: the chart's appVersion.
  tag: ""
  # Such as sha256:1f2e…. Overrides the tag.
  digest: ""
  pullPolicy: IfNotPresent

# Names of Secrets with credentials for the image's registry: [{name: my-credentials}]
imagePullSecrets: []

# The CustomResourceDefinitions.
crds:
  # Set to false to install and upgrade them yourself, from crds/.
  # CRDs that the chart installed, and their resources, are kept even after `helm uninstall`.
  enabled: true

log:
  # json or text
  format: json
  # A level, or levels by module: info,kube=warn. An invalid filter falls back to info.
  filter: info,kube_runtime=warn

# Allow registry and token URLs with link-local addresses, where cloud metadata services listen.
allowLinkLocal: false

# Environment variables of the operator: [{name: HTTPS_PROXY, value: "http://proxy:3128"}]
extraEnv: []

# Override the chart name or the full name of the installed objects.
nameOverride: ""
fullnameOverride: ""

serviceAccount:
  annotations: {}

# Metrics are served here, at /metrics.
service:
  port: 8080
  annotations: {}

# The operator keeps the text of every Schema in memory. A CPU limit would only make it slower.
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 512Mi

# User and group of the process. null: the image's own, or one that the platform assigns (OpenShift).
runAsUser: 65532

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
