apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: parcels
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./base
  patches:
  - target: {kind: Schema}
    patch: |
      - {op: add, path: /spec/compatibility, value: FULL}
  interval: [5m
