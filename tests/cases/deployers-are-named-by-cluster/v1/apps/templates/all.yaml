{{- range .Values.apps }}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: {{ . }}
spec:
  source:
    repoURL: https://git.example.test/shop/deploy.git
    path: chart
    helm: {valuesObject: {level: {{ $.Values.level }} }}
{{- end }}
