# The image of the operator. No public image exists yet: build one and name it here.
image:
  repository: schema-registrar
  # Default: the chart's appVersion.
  tag: ""
  # Such as sha256:1f2e…, and then the tag does not count.
  digest: ""
  pullPolicy: IfNotPresent

# Names of Secrets with credentials for the image's registry: [{name: my-credentials}]
imagePullSecrets: []

# The definitions of Schema, SubjectConfig and SchemaRegistry.
crds:
  # false: somebody else installs and upgrades them (crds/ in the sources).
  # Definitions that this chart installed stay in any case, also after `helm uninstall`, and the resources with them.
  enabled: true

log:
  # json or text
  format: json
  # A level, or levels by part: info,kube=warn. One that cannot be read is told in the log, and info holds.
  filter: info,kube_runtime=warn

# Allow registry and token URLs with link-local addresses, where cloud metadata services listen.
allowLinkLocal: false

# Environment variables of the operator: [{name: HTTPS_PROXY, value: "http://proxy:3128"}]
extraEnv: []

# Replace the name of the chart, or the whole of it and the release, in the names of what is installed.
nameOverride: ""
fullnameOverride: ""

serviceAccount:
  annotations: {}

# Metrics are served here, at /metrics.
service:
  port: 8080
  annotations: {}

# The operator keeps the text of every Schema in memory. A processor limit would only make it slower.
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 512Mi

# User and group of the process. null: the image's own, or one that the platform gives (OpenShift).
runAsUser: 65532

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
