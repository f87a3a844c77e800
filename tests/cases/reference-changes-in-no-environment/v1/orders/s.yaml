apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: parcels-value
spec:
  compatibility: FULL
  references: [{name: Money, schemaRef: {name: money}, follow: Always}]
  schema: |
    {"type": "record", "name": "Parcel", "fields": [{"name": "total", "type": "Money"}]}
