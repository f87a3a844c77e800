resources: [money.yaml]
