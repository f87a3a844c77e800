apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: shop
resources:
  - ../../manifests
  - deployment.yaml
images:
  - {name: checkout, newName: registry.example.com/checkout, newTag: 1.0.0}
