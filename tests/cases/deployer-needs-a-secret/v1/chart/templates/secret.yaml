# {{ required "set a password" .Values.password }}
