# The production environment.
# Point a Flux Kustomization with `wait: true`, or an Argo CD Application, at this directory.
namespace: production
resources: [../base, registry.yaml]
patches:
  - target: {group: schemaregistrar.dev, kind: Schema}
    patch: |
      - {op: add, path: /spec/compatibility, value: FULL_TRANSITIVE}
