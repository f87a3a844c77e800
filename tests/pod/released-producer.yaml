# The recipe of release 0.6.0: the text is in an annotation, and lookup runs in the operator's image.
apiVersion: v1
kind: Pod
metadata:
  name: released
  annotations:
    schema: '{"type": "record", "name": "Event", "fields": [{"name": "id", "type": "string"}]}'
spec:
  restartPolicy: Never
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  initContainers:
    - name: lookup
      image: OPERATOR_IMAGE
      args: [lookup, /schemas, --registry, REGISTRY_URL, --wait, "600", --ids-to, /ids]
      volumeMounts: [{name: annotation, mountPath: /schemas}, {name: ids, mountPath: /ids}]
      resources: &resources {limits: {cpu: 200m, memory: 128Mi}}
      securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  containers:
    - name: application
      image: APPLICATION_IMAGE
      command: [sh, -c, 'read -r id </ids/shop.events-value; test "$id" -gt 0']
      volumeMounts: [{name: ids, mountPath: /ids}]
      resources: *resources
      securityContext: *restricted
  volumes:
    - name: annotation
      downwardAPI:
        items: [{path: shop.events-value.avsc, fieldRef: {fieldPath: "metadata.annotations['schema']"}}]
    - {name: ids, emptyDir: {}}
