apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
spec:
  replicas: 2
  strategy:
    # An old pod stops only when a new one is ready.
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels: {app: checkout}
  template:
    metadata:
      labels: {app: checkout}
      annotations:
        # Part of the pod template, so that the replacement of an old pod still gets the old text.
        schema: filled in by kustomization.yaml
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: lookup
          # The operator's image.
          image: schema-registrar:0.6.0
          args: [lookup, /schemas, --registry, "http://schema-registry.kafka:8081", --wait, "600", --ids-to, /ids]
          volumeMounts:
            - {name: schemas, mountPath: /schemas}
            - {name: ids, mountPath: /ids}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: application
          # This image does nothing. It stands for your application.
          image: registry.k8s.io/pause:3.10
          volumeMounts:
            - {name: ids, mountPath: /ids, readOnly: true}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        - name: schemas
          downwardAPI:
            items:
              # The file's name gives the subject, and its extension the format.
              - path: receipts-value.avsc
                fieldRef: {fieldPath: "metadata.annotations['schema']"}
        - name: ids
          emptyDir: {}
