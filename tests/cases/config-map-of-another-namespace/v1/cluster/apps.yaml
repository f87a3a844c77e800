apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: parcels
  namespace: flux-system
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
  postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}
