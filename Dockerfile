FROM docker.io/library/rust:1.100-bookworm AS build
RUN apt-get update && apt-get install --yes --no-install-recommends python3-venv
WORKDIR /source
COPY . .
RUN --mount=type=cache,target=/usr/local/cargo/registry,sharing=locked \
    --mount=type=cache,target=/source/target,sharing=locked \
    scripts/ca-bundle.sh >/ca-bundle.pem && \
    binary=$(scripts/static.sh) && \
    CA_BUNDLE=/ca-bundle.pem scripts/rootfs.sh "$binary" /rootfs

# scripts/image.sh writes the same settings; tests/release/image compares them.
# Avro IDL with imports is compiled in TMPDIR. Unlike /tmp, /dev/shm is writable under a read-only root too.
FROM scratch
COPY --from=build /rootfs /
USER 65532:65532
ENV PATH=/usr/local/bin
ENV TMPDIR=/dev/shm
EXPOSE 8080/tcp
ENTRYPOINT ["/usr/local/bin/schema-registrar"]
CMD ["run"]
LABEL org.opencontainers.image.description="A Kubernetes operator for Kafka schema registries"
LABEL org.opencontainers.image.licenses="Apache-2.0"
LABEL org.opencontainers.image.source="https://github.com/OWNER/schema-registrar"
LABEL org.opencontainers.image.title="Schema Registrar"
LABEL org.opencontainers.image.version="0.9.0"
