apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: level7
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./level8
