apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: other
spec:
  source:
    repoURL: https://git.example.test/vendor/charts
    path: chart
    helm: {parameters: [{name: level, value: NONE}]}
