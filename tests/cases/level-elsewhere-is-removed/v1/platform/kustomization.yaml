resources: [c.yaml, r.yaml]
