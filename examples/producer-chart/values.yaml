image: registry.example.com/checkout:1.0.0
replicas: 2

# Registers any text in the registry "previews", in a schema context that is named after the namespace.
preview: false
