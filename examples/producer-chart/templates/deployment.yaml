apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0}    # An old pod stops only when a new one is ready.
  selector:
    matchLabels: {app: {{ quote .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ quote .Release.Name }}}
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: lookup
          image: {{ quote .Values.image }}    # The application's own image.
          workingDir: /app
          command: [schema-registrar, lookup, --wait, "600", --ids-to, /ids]
          {{- if .Values.preview }}
          env: [{name: SCHEMA_REGISTRAR_CONTEXT, value: {{ quote .Release.Namespace }}}]
          {{- end }}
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
          image: {{ quote .Values.image }}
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
