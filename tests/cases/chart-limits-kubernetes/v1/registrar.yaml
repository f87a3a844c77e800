environments:
  - {name: live, chart: chart, kubeVersion: "1.29"}
