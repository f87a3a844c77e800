# An application with its consumer: kubectl apply -k examples/consumers/shipping
# The generated name of the ConfigMap changes with the schema, and serves as the pods' version label.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [application.yaml]
configurations: [name-reference.yaml]
configMapGenerator:
  - name: shipping-schemas
    files: [order.avsc]
