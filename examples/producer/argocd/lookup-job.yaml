# Only for a StatefulSet, or a Deployment with the strategy Recreate; see docs/guides/adapt-a-producer.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: checkout-lookup
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "1"
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120    # Ends the sync also if the image cannot be pulled.
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: lookup
          image: checkout
          workingDir: /app
          command: [schema-registrar, lookup, --wait, "20"]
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
