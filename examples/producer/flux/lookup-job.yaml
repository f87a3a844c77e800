# Only for a StatefulSet, or a Deployment with the strategy Recreate; see docs/guides/adapt-a-producer.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: checkout-lookup
  annotations:
    kustomize.toolkit.fluxcd.io/force: enabled    # Replaces the Job for each new image.
spec:
  backoffLimit: 1000000    # Flux does not repeat a failed Job, so this one keeps trying.
  template:
    spec:
      restartPolicy: OnFailure
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: lookup
          image: checkout
          workingDir: /app
          command: [schema-registrar, lookup, --wait, "600"]
          envFrom: [{secretRef: {name: schema-registry}}]
          volumeMounts: [{name: registry-ca, mountPath: /registry-ca}, {name: tmp, mountPath: /tmp}]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {cpu: 500m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        - {name: registry-ca, configMap: {name: schema-registry-ca, optional: true}}
        - {name: tmp, emptyDir: {}}    # For Avro IDL with imports.
