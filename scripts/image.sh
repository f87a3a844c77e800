#!/usr/bin/env bash
# Packs a binary into an image tarball in the format of `docker save`, without a container engine.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

digest() {
    sha256sum <"$1" | cut -d ' ' -f 1
}

[ $# -eq 3 ] || fail "usage: image.sh BINARY REPOSITORY:TAG OUTPUT"
binary=$1 image=$2 output=$3
[[ $image =~ ^[a-z0-9][a-z0-9._:/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*$ ]] || fail "\"$image\" is not a valid REPOSITORY:TAG; it needs a tag, and a repository in lower case"
architecture=$(architecture)
source=$(dirname "$0")/..

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$(dirname "$0")/rootfs.sh" "$binary" "$work/root"
# The usual modes of an archive would make /tmp read-only.
archive --mode=a+rX --file "$work/layer.tar" --directory "$work/root" .

cat >"$work/config" <<JSON
{
  "architecture": "$architecture",
  "os": "linux",
  "config": {
    "User": "65532:65532",
    "Env": ["PATH=/usr/local/bin", "TMPDIR=/dev/shm"],
    "ExposedPorts": {"8080/tcp": {}},
    "Entrypoint": ["/usr/local/bin/schema-registrar"],
    "Cmd": ["run"],
    "Labels": {
      "org.opencontainers.image.description": "A Kubernetes operator for Kafka schema registries",
      "org.opencontainers.image.licenses": "Apache-2.0",
      "org.opencontainers.image.source": "$(repository_url "$source")",
      "org.opencontainers.image.title": "Schema Registrar",
      "org.opencontainers.image.version": "$(crate_version "$source")"
    }
  },
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(digest "$work/layer.tar")"]}
}
JSON
config=$(digest "$work/config").json
mv "$work/config" "$work/$config"
cat >"$work/manifest.json" <<JSON
[{"Config": "$config", "RepoTags": ["$image"], "Layers": ["layer.tar"]}]
JSON

mkdir -p "$(dirname "$output")"
archive --file - --directory "$work" manifest.json "$config" layer.tar >"$output"
echo "wrote $image (linux/$architecture) to $output"
