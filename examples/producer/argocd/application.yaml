apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: checkout
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/shop/checkout.git
    targetRevision: main
    path: kustomize/base
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  syncPolicy:
    automated: {prune: true}
    syncOptions: [FailOnSharedResource=true]    # Never overwrite a Schema of another service.
    retry:
      limit: -1
      refresh: true    # After a failed sync, each retry takes the newest commit. Needs Argo CD 3.2.
      backoff: {duration: 5s, factor: 2, maxDuration: 30s}
