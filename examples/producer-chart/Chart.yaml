# The service of examples/producer as a chart. Copy this folder into its repository as "chart".
# Then set "output: chart/manifests" in registrar.yaml, and run schema-registrar generate.
apiVersion: v2
name: checkout
version: 0.1.0
