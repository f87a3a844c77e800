apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k0
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k1
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k2
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k3
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k4
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k5
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k6
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: k7
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./apps
