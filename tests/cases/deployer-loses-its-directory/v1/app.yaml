apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: parcels
spec:
  source:
    repoURL: https://git.example.test/shop/deploy.git
    path: chart
