level: BACKWARD
text: '{"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "string"}, {"name": "note", "type": "string"}]}'
