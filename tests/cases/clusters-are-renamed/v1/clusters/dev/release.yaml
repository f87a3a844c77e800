apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: parcels
spec:
  chart:
    spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: own}}
  values: {file: two.avsc}
