level: BACKWARD
file: one.avsc
