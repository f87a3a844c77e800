apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: level8
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./level9
