# The same service as a chart: helm upgrade --install checkout chart --namespace shop --wait
# Its manifests is a symbolic link. To do without one, delete it, and set "output: chart/manifests" in registrar.yaml.
apiVersion: v2
name: checkout
version: 0.1.0
