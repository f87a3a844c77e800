resources: [../s.yaml]
