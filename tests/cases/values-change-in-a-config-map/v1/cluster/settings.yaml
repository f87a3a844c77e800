apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {values.yaml: 'kind: string'}
