level: NONE
apps: [orders, billing]
