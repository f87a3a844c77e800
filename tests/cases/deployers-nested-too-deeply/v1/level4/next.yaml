apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: level4
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./level5
