apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  strategy:
    # An old pod stops only when a new one is ready.
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels: {app: {{ quote .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ quote .Release.Name }}}
      annotations:
        # Part of the pod template, so that the replacement of an old pod still gets the old text.
        schema: {{ .Files.Get .Values.file | toJson }}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: lookup
          image: {{ quote .Values.lookup.image }}
          args: [lookup, /schemas, --registry, {{ quote .Values.lookup.registry }}, --wait, "600", --ids-to, /ids]
          volumeMounts:
            - {name: schemas, mountPath: /schemas}
            - {name: ids, mountPath: /ids}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: application
          image: {{ quote .Values.image }}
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
              - path: {{ .Values.subject }}{{ ext .Values.file }}
                fieldRef: {fieldPath: "metadata.annotations['schema']"}
        - name: ids
          emptyDir: {}
