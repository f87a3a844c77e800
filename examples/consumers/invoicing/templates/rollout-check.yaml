# Before each rollout, a Job waits until the new schemas are Ready as temporary consumers, which block nobody.
# If it fails, the running application and its consumers stay as they are.
{{- $check := printf "%s-rollout-check" .Release.Name }}
{{- range $name, $read := .Values.reads }}
---
apiVersion: schemaregistrar.dev/v1alpha1
kind: SchemaConsumer
metadata:
  name: {{ $.Release.Name }}-{{ $name }}-next
  annotations: {{- include "invoicing.beforeRollout" 0 | nindent 4 }}
spec:
  enforcement: Warn
  {{- include "invoicing.reads" (list $ $read) | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $check }}
  annotations: {{- include "invoicing.beforeRollout" 0 | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $check }}
  annotations: {{- include "invoicing.beforeRollout" 0 | nindent 4 }}
rules:
  - apiGroups: [schemaregistrar.dev]
    resources: [schemaconsumers]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $check }}
  annotations: {{- include "invoicing.beforeRollout" 1 | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $check }}}
subjects:
  - {kind: ServiceAccount, name: {{ $check }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $check }}
  annotations: {{- include "invoicing.beforeRollout" 2 | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    spec:
      serviceAccountName: {{ $check }}
      restartPolicy: Never
      # One for each consumer: after its first timeout, `kubectl wait` would report all the others as failed too.
      containers:
        {{- range $name, $read := .Values.reads }}
        - name: {{ $name | replace "." "-" | quote }}
          image: {{ quote $.Values.rolloutCheck.image }}
          args:
            - wait
            - --for=condition=Ready
            - --timeout={{ $.Values.rolloutCheck.timeout }}
            - rconsumer/{{ $.Release.Name }}-{{ $name }}-next
          securityContext: {{- include "invoicing.restricted" $ | nindent 12 }}
        {{- end }}
