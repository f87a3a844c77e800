kind: string
a: 1
b: 2
