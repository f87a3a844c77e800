apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: {app: {{ quote .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ quote .Release.Name }}, schema-hash: {{ include "invoicing.schemaHash" . }}}
    spec:
      containers:
        - name: invoicing
          image: {{ quote .Values.image }}
          securityContext: {{- include "invoicing.restricted" . | nindent 12 }}
