# Builds the images and the binaries of a tag, pushes the image and the chart to ghcr.io, attests them, and attaches all
# files to a GitHub release.
#
# Before the first release:
# 1. Set `repository` in Cargo.toml, run `make address`, and commit the result.
# 2. In the repository's settings, turn on private vulnerability reporting, and protect the tags `v*`.
# 3. Release a candidate first, such as 1.0.0-rc.1. Only this workflow links the binaries for Windows and macOS.
# 4. After the first run, make the image and the chart public on ghcr.io. Until then, Helm is denied access.
#
# For each release:
# 1. Set the version in Cargo.toml, and replace the old one wherever `git grep` finds it as the current version.
# 2. Give the changelog a section for it, also for a candidate. That section becomes the release notes.
# 3. Run `make notices` and `.ci/run`. CI packs the tests' binary, so run `make test-pod` to try the static image.
# 4. Push the tag `vVERSION`.
# 5. Publish what `make docs` writes on any static web host.
#
# `make dist` writes the files for Linux locally. It needs Helm or micromamba, and installs cargo-zigbuild from PyPI and
# two Rust targets with rustup. The Makefile describes its variables IMAGE, STATIC and BINARY.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  # The version of the Dockerfile.
  RUSTUP_TOOLCHAIN: "1.100"

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Check that the tag, the crate and the chart have the same version, the repository's address, and the changelog
        id: names
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -Fx "version = \"$version\"" Cargo.toml
          grep -Fx "version: $version" charts/schema-registrar/Chart.yaml
          grep -Fx "appVersion: $version" charts/schema-registrar/Chart.yaml
          grep -Fx "repository = \"$GITHUB_SERVER_URL/$GITHUB_REPOSITORY\"" Cargo.toml
          make address
          git diff --exit-code --stat || { echo "run make address, and commit the result" >&2; exit 1; }
          scripts/release-notes.sh
          echo "version=$version" >> "$GITHUB_OUTPUT"
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_OUTPUT"
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: cargo test --locked --lib --test offline

  linux:
    needs: check
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ needs.check.outputs.image }}:${{ needs.check.outputs.version }}
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: azure/setup-helm@9bc31f4ebc9c6b171d7bfbaa5d006ae7abdb4310 # v5.0.1
        with:
          version: v4.2.0
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - name: Build the static binary, its tarball and image, the chart, the manifest and the SBOM
        run: |
          scripts/ca-bundle.sh > "$RUNNER_TEMP/ca-bundle.pem"
          CA_BUNDLE=$RUNNER_TEMP/ca-bundle.pem make dist STATIC= IMAGE="$IMAGE"
          "$(scripts/static.sh)" check examples/generate
      - name: Start the image
        run: |
          docker load --input target/dist/*-image.tar
          docker run --rm --read-only --cap-drop ALL "$IMAGE" --version
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist-${{ matrix.arch }}
          path: |
            target/dist/*-image.tar
            target/dist/*.tar.gz
          if-no-files-found: error
      # Both builds write these under the same names. Downloading two of each into one directory can corrupt them.
      - if: matrix.arch == 'amd64'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist-shared
          path: |
            target/dist/*.tgz
            target/dist/*.yaml
            target/dist/*.cdx.json
          if-no-files-found: error
      - name: Push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker tag "$IMAGE" "$IMAGE-$ARCH"
          docker push "$IMAGE-$ARCH"

  # The other workflows pack the binary of the tests, which uses glibc.
  pods:
    needs: [check, linux]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with: {distribution: temurin, java-version: "25"}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: dist-amd64
          path: ${{ runner.temp }}/dist
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - name: Run the static binary of this release in pods
        env:
          KUBECONFIG: ${{ runner.temp }}/kubeconfig
          DISPOSABLE_CLUSTER: "yes"
          LOAD_IMAGE: kind load image-archive
        run: |
          kind create cluster --wait 120s
          tar --extract --file "$RUNNER_TEMP"/dist/*.tar.gz --directory "$RUNNER_TEMP/dist"
          make test-pod BINARY="$(find "$RUNNER_TEMP/dist" -type f -name schema-registrar)"

  other-systems:
    needs: check
    strategy:
      matrix:
        include:
          - {platform: darwin-amd64, runner: macos-15-intel}
          - {platform: darwin-arm64, runner: macos-15}
          - {platform: windows-amd64, runner: windows-2025}
    runs-on: ${{ matrix.runner }}
    env:
      PLATFORM: ${{ matrix.platform }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - name: Build the binary, and start it
        run: |
          source scripts/packaging.sh
          CARGO_PROFILE_RELEASE_STRIP=true cargo build --locked --release
          binary=target/release/$(program_name "$PLATFORM")
          "$binary" check examples/generate
          scripts/tarball.sh "$binary" "$PLATFORM" target/dist
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist-${{ matrix.platform }}
          path: target/dist/*.tar.gz
          if-no-files-found: error

  publish:
    needs: [check, linux, pods, other-systems]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
    env:
      IMAGE: ${{ needs.check.outputs.image }}
      VERSION: ${{ needs.check.outputs.version }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: dist-*
          merge-multiple: true
          path: dist
      - name: Push the multi-architecture image
        id: image
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION"-{amd64,arm64}
          digest=$(docker buildx imagetools inspect "$IMAGE:$VERSION" --format '{{json .Manifest}}' | jq --raw-output .digest)
          echo "digest=$digest" >> "$GITHUB_OUTPUT"
      - name: Push the chart, with that image as its default
        id: chart
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm push "dist/schema-registrar-$VERSION.tgz" "oci://${IMAGE%/*}/charts" 2>&1 | tee pushed.txt
          echo "name=${IMAGE%/*}/charts/schema-registrar" >> "$GITHUB_OUTPUT"
          echo "digest=$(sed -n 's/^Digest: //p' pushed.txt)" >> "$GITHUB_OUTPUT"
      # Most plans of GitHub offer attestations only for public repositories.
      - name: Attest the image
        if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@96278af6caaf10aea03fd8d33a09a777ca52d62f # v3.2.0
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - name: Attest the chart
        if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@96278af6caaf10aea03fd8d33a09a777ca52d62f # v3.2.0
        with:
          subject-name: ${{ steps.chart.outputs.name }}
          subject-digest: ${{ steps.chart.outputs.digest }}
          push-to-registry: true
      - name: Attest the files
        if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@96278af6caaf10aea03fd8d33a09a777ca52d62f # v3.2.0
        with:
          subject-path: dist/schema-registrar-*
      - name: Create the release
        working-directory: dist
        run: |
          sha256sum schema-registrar-* > SHA256SUMS
          ../scripts/release-notes.sh > "$RUNNER_TEMP/notes.md"
          flags=(--verify-tag --notes-file "$RUNNER_TEMP/notes.md")
          if [[ $VERSION == *-* ]]; then flags+=(--prerelease); fi
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" schema-registrar-* SHA256SUMS
