apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0}    # An old pod stops only when a new one is ready.
  selector:
    matchLabels: {app: checkout}
  template:
    metadata:
      labels: {app: checkout}
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: lookup
          image: checkout    # The application's own image.
          workingDir: /app
          command: [schema-registrar, lookup, --wait, "600", --ids-to, /ids]
          envFrom: [{secretRef: {name: schema-registry}}]
          volumeMounts: [{name: ids, mountPath: /ids}, {name: registry-ca, mountPath: /registry-ca}, {name: tmp, mountPath: /tmp}]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {cpu: 500m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      containers:
        - name: application
          image: checkout
          volumeMounts: [{name: ids, mountPath: /ids, readOnly: true}]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {cpu: 500m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        - {name: ids, emptyDir: {}}
        - {name: registry-ca, configMap: {name: schema-registry-ca, optional: true}}
        - {name: tmp, emptyDir: {}}    # For Avro IDL with imports.
