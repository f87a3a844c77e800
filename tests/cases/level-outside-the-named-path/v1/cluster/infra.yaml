apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: infra
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./infra
