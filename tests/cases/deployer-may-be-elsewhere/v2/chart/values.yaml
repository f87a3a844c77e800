level: BACKWARD
kind: int
