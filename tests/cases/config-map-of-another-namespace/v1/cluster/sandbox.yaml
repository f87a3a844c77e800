apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: sandbox}
data: {LEVEL: NONE}
