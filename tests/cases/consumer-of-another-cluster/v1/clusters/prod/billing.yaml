apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: billing
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./billing
