# The image of the operator. The published chart names the published image. In a checkout, build one and name it here.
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
  filter: info,kube_runtime=warn,kube_runtime::watcher=error

# Allow registry and token URLs with link-local addresses, where cloud metadata services listen.
allowLinkLocal: false

# Allow only ClusterSchemaRegistries, so that no team can avoid their access rules with a connection of its own.
# The operator may then read Secrets only in its own namespace.
denyNamespacedRegistries: false

# One replica reconciles; the others take over and serve the webhook.
replicaCount: 2
# RollingUpdate or Recreate. Empty: RollingUpdate.
strategy: ""
# Without a labelSelector, a constraint selects this release's pods.
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}

# Empty: all namespaces, or the release's with rbac.namespaced.
watchNamespaces: []

rbac:
  # Set to false to create the roles and their bindings yourself. `helm template` prints them.
  create: true
  # Roles instead of a ClusterRole. ClusterSchemaRegistries are then ignored.
  namespaced: false
  # Lets the built-in view role read our resources, and edit and admin change all kinds except registries.
  aggregate: false
  # Lets the operator list pods. Without it, a SchemaConsumer with spec.pods is never rolled out.
  readPods: true

webhook:
  enabled: false
  # Deny incompatible changes, and violations of blocking policies, instead of warning.
  denyIncompatible: false
  # Ignore or Fail, while no replica responds.
  failurePolicy: Ignore
  # The pods' port. A private GKE cluster lets its API server reach only 443 and 10250.
  port: 9443
  # A TLS Secret for SERVICE.NAMESPACE.svc, and its CA as PEM. Empty: cert-manager issues one.
  secretName: ""
  caBundle: ""

monitoring:
  # These two need the Prometheus Operator.
  serviceMonitor: false
  alerts: false
  labels: {}
  # The page with a runbook for each alert, which its annotation runbook_url links to. Empty: no link.
  runbookUrl: https://github.com/OWNER/schema-registrar/blob/main/docs/reference/alerts.md
  # A ConfigMap for Grafana's sidecar.
  dashboard: false

networkPolicy:
  enabled: false
  # The peers that may connect. Empty: all.
  metricsFrom: []
  # Must include the API server, or validation silently stops: [{ipBlock: {cidr: 172.16.0.0/28}}]
  webhookFrom: []
  # Must allow DNS, the API server and the registries. Empty: not restricted.
  egress: []

extraArgs: []
extraVolumes: []
extraVolumeMounts: []
# Environment variables of the operator: [{name: HTTPS_PROXY, value: "http://proxy:3128"}]
extraEnv: []

# Override the chart name or the full name of the installed objects.
nameOverride: ""
fullnameOverride: ""

serviceAccount:
  create: true
  # Empty: the release's full name, or "default" if create is false. Every pod that uses the account has the operator's rights.
  name: ""
  annotations: {}
  # Tokens with which a ClusterSchemaRegistry logs in, in place of a stored secret: [{name: registry, audience: schema-registry}]
  # The audience must not be the API server's. Each may have expirationSeconds, which is 3600 by default and at least 600.
  tokens: []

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

# User and group of the process. null: the image's own (65532), or one that the platform assigns (OpenShift).
runAsUser: null

# For a webhook that the API server can only reach on a node's address. The pods then need metricsPort and webhook.port on
# their nodes, and do not meet the Pod Security levels baseline and restricted.
hostNetwork: false
# The pods' port for metrics and probes.
metricsPort: 8080

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
# The pods' DNS settings, such as {options: [{name: ndots, value: "2"}]}.
dnsConfig: {}
