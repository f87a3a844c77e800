FROM docker.io/library/rust:1.95-bookworm AS build
WORKDIR /source
COPY . .
RUN --mount=type=cache,target=/usr/local/cargo/registry,sharing=locked \
    --mount=type=cache,target=/source/target,sharing=locked \
    cargo build --locked --release && scripts/rootfs.sh target/release/schema-registrar /rootfs

# scripts/image.sh writes the same settings; tests/release/image compares them.
FROM scratch
COPY --from=build /rootfs /
USER 65532:65532
ENV PATH=/usr/local/bin
EXPOSE 8080/tcp
ENTRYPOINT ["/usr/local/bin/schema-registrar"]
CMD ["run"]
