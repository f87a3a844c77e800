{{- if (.Values.webhook).enabled }}
{{- $name := include "schema-registrar.fullname" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "schema-registrar.clustername" . | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
  annotations:
    # AKS would rewrite namespaceSelector, which then conflicts with server-side apply.
    admissions.enforcer/disabled: "true"
    {{- if not .Values.webhook.secretName }}
    cert-manager.io/inject-ca-from: {{ printf "%s/%s" .Release.Namespace $name | quote }}
    {{- end }}
webhooks:
- name: validate.schemaregistrar.dev
  failurePolicy: {{ .Values.webhook.failurePolicy | default "Ignore" }}
  # Finalizers and labels can be changed even while the webhook is down.
  matchConditions:
  - name: spec-changed
    expression: oldObject == null || object.spec != oldObject.spec
  {{- include "schema-registrar.webhook" . | nindent 2 }}
# For the check in the release's notes: with Fail, the API server says why it cannot reach the webhook.
- name: test.schemaregistrar.dev
  failurePolicy: Fail
  objectSelector:
    matchExpressions: [{key: schemaregistrar.dev/webhook-test, operator: Exists}]
  {{- include "schema-registrar.webhook" . | nindent 2 }}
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
