schema = {"type": "record", "name": "Parcel", "fields": [{"name": "id", "type": "int"}, {"name": "note", "type": "string"}]}
