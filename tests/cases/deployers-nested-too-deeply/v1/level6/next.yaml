apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: level6
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./level7
