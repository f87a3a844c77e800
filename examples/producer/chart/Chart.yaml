# A producer with its schema: helm upgrade --install checkout examples/producer/chart --wait
# New pods start only when their schema is registered; see docs/guides/deploy-producers.md.
apiVersion: v2
name: checkout
version: 0.1.0
