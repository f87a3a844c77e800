level: FULL
file: link.avsc
