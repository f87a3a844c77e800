name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  # The version of the Dockerfile. A newer Clippy has lints that the code has not passed.
  RUSTUP_TOOLCHAIN: "1.100"

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with: {distribution: temurin, java-version: "25"}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", cache: false}
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: {node-version: "26"}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      # `make docs` gets its tools from conda-forge.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update --component clippy,rustfmt
      - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2.9.2
        with:
          cache-directories: ~/.cache/schema-registrar
      - name: Let bubblewrap run the image's file system
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # The runner has no cgroup v1, which the suite's own node needs.
      - name: Create a cluster for make test-pod
        run: kind create cluster --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 120s
      - run: bash .ci/run
        env:
          KUBECONFIG: ${{ runner.temp }}/kubeconfig
          DISPOSABLE_CLUSTER: "yes"
          LOAD_IMAGE: kind load image-archive
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs
          path: |
            target/test-logs
            target/tmp/**/*.log

  registry:
    strategy:
      fail-fast: false
      matrix:
        registry: [confluent, karapace, redpanda]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      REGISTRY_URL: http://127.0.0.1:8081
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2.9.2
      - name: Start Kafka
        if: matrix.registry != 'redpanda'
        run: |
          docker run --detach --name kafka --network host apache/kafka:4.4.0
          timeout 120 bash -c 'until docker exec kafka /opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --list; do sleep 2; done'
      - name: Start Confluent Schema Registry
        if: matrix.registry == 'confluent'
        run: |
          docker run --detach --name registry --network host \
            --env SCHEMA_REGISTRY_HOST_NAME=localhost \
            --env SCHEMA_REGISTRY_LISTENERS="$REGISTRY_URL" \
            --env SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=localhost:9092 \
            confluentinc/cp-schema-registry:8.4.2
      - name: Start Karapace
        if: matrix.registry == 'karapace'
        run: |
          docker run --detach --name registry --network host --entrypoint python3 \
            --env KARAPACE_KARAPACE_REGISTRY=true \
            --env KARAPACE_ADVERTISED_HOSTNAME=localhost \
            --env KARAPACE_BOOTSTRAP_URI=localhost:9092 \
            --env KARAPACE_HOST=127.0.0.1 \
            --env KARAPACE_PORT=8081 \
            ghcr.io/aiven-open/karapace:6.2.4 -m karapace
      - name: Start Redpanda
        if: matrix.registry == 'redpanda'
        run: |
          docker run --detach --name registry --network host redpandadata/redpanda:v26.2.1 \
            redpanda start --mode dev-container --smp 1 --schema-registry-addr 127.0.0.1:8081
      # The build gives the registry time to elect its leader.
      - run: cargo test --locked --test cluster --no-run
      - run: curl --fail --retry 60 --retry-delay 2 --retry-all-errors "$REGISTRY_URL/subjects"
      - run: make test-registry
      - name: Restore a backup of Confluent
        run: make test-restore
      - if: failure()
        run: docker logs registry
