# The schemas of all environments.
# Each overlay adds its registry and its level.
resources: [orders.yaml]
