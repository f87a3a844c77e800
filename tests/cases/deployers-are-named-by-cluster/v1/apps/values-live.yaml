level: FULL
apps: [orders, billing]
