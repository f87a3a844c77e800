# Your application's base image. For a registry behind TLS, it needs CA certificates.
FROM docker.io/library/debian:stable-slim
WORKDIR /app
COPY checkout.sh ./

# The static binary from a release of Schema Registrar, and the files that it reads.
COPY schema-registrar /usr/local/bin/
COPY registrar.yaml ./
COPY schemas schemas

# Kubernetes can verify only a numeric user as not being root.
USER 65532
CMD ["/app/checkout.sh"]
