apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  template:
    spec:
      source:
        path: chart
        helm:
          valuesObject:
            kind: string
            tag: v1
