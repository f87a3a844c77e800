level: BACKWARD
kind: string
