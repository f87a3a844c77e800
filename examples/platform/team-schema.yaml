# A team's Schema on the registry of shared-registry.yaml.
# Apply it in the namespace shop, which may manage the subjects that start with "shop.".
apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: shop.carts-value
spec:
  registryRef: {kind: ClusterSchemaRegistry, name: main}
  schema: |
    {"type": "record", "namespace": "shop", "name": "Cart", "fields": [{"name": "id", "type": "string"}]}
