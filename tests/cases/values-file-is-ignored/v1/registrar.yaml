environments:
  - {name: live, chart: chart, values: [live.yaml]}
