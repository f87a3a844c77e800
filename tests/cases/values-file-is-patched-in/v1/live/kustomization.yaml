resources: [../base]
patches:
  - target: {kind: HelmRelease}
    patch: '- {op: add, path: /spec/chart/spec/valuesFiles, value: [chart/values.yaml, config/live.yaml]}'
