apiVersion: v2
name: parcels
version: 1.0.0
