# The same service as a chart: helm upgrade --install checkout chart --namespace shop --wait
# Its folder manifests is a link. Without kustomize, set "output: chart/manifests" in registrar.yaml instead.
apiVersion: v2
name: checkout
version: 0.1.0
