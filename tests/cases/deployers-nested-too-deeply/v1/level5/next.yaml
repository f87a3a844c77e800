apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: level5
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./level6
