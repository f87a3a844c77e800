# Keeps schemas as plain files: kubectl apply -k examples/kustomize
# An edit changes the ConfigMap's name, and with it each Schema's generation, so kubectl wait and Flux wait for the verdict.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [schemas.yaml]
configurations: [name-reference.yaml]
configMapGenerator:
  - name: schemas
    files: [review.avsc, stock.proto]
