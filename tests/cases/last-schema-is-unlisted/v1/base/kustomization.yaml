resources: [s.yaml, web.yaml]
