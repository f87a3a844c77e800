# The staging environment.
# Point a Flux Kustomization with `wait: true`, or an Argo CD Application, at this directory.
namespace: staging
resources: [../base, registry.yaml]
