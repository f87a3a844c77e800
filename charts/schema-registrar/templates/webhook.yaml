{{- if (.Values.webhook).enabled }}
{{- $name := include "schema-registrar.fullname" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "schema-registrar.clustername" . | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
  {{- if not .Values.webhook.secretName }}
  annotations:
    cert-manager.io/inject-ca-from: {{ printf "%s/%s" .Release.Namespace $name | quote }}
  {{- end }}
webhooks:
- name: validate.schemaregistrar.dev
  admissionReviewVersions: [v1]
  sideEffects: None
  timeoutSeconds: 5
  failurePolicy: {{ .Values.webhook.failurePolicy | default "Ignore" }}
  clientConfig:
    service: {name: {{ $name | quote }}, namespace: {{ .Release.Namespace | quote }}, path: /validate, port: 443}
    {{- if .Values.webhook.secretName }}
    caBundle: {{ required "webhook.secretName needs webhook.caBundle" .Values.webhook.caBundle | b64enc }}
    {{- end }}
  rules:
  - apiGroups: [schemaregistrar.dev]
    apiVersions: [v1alpha1]
    resources: [schemaconsumers, schemas, subjectconfigs]
    operations: [CREATE, UPDATE]
  # Finalizers and labels can be changed even while the webhook is down.
  matchConditions:
  - name: spec-changed
    expression: oldObject == null || object.spec != oldObject.spec
  {{- with include "schema-registrar.namespaces" . }}
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: In, values: {{ splitList "," . | toJson }}}
  {{- end }}
{{- if not .Values.webhook.secretName }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "schema-registrar.metadata" . | nindent 2 }}
spec:
  secretName: {{ printf "%s-webhook" $name | quote }}
  commonName: schema-registrar
  dnsNames: [{{ printf "%s.%s.svc" $name .Release.Namespace | quote }}]
  issuerRef: {name: {{ $name | quote }}}
{{- end }}
{{- end }}
