level: BACKWARD
text: '{"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}]}'
