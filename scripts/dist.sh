#!/usr/bin/env bash
# Writes the files of a release for this machine's architecture: the binary's tarball, the image, the chart and their checksums.
set -euo pipefail

fail() {
    echo "dist.sh: $*" >&2
    exit 1
}

# Fixed order, owner and times give the same checksum for the same input.
archive() {
    tar --create --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 --mode=u+w,go=rX "$@" | gzip --no-name
}

[ $# -eq 3 ] || fail "usage: dist.sh BINARY REPOSITORY:TAG DIRECTORY"
binary=$1 image=$2 output=$3
source=$(dirname "$0")/..
version=$(sed -n 's/^appVersion: //p' "$source/charts/schema-registrar/Chart.yaml")
[ "$("$binary" --version)" = "schema-registrar $version" ] || fail "\"$binary\" is not version $version, which the chart installs; rebuild it"
case $(uname -m) in
    x86_64) name=schema-registrar-$version-linux-amd64 ;;
    aarch64 | arm64) name=schema-registrar-$version-linux-arm64 ;;
    *) fail "unsupported architecture $(uname -m)" ;;
esac

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/binary" "$work/chart" "$output"

strip -o "$work/binary/schema-registrar" "$binary"
cp "$source/LICENSE" "$source/README.md" "$work/binary"
archive --directory "$work/binary" schema-registrar LICENSE README.md >"$output/$name.tar.gz"

"$source/scripts/image.sh" "$work/binary/schema-registrar" "$image" "$output/$name-image.tar" >/dev/null

# The packaged chart installs that image by default.
cp -R "$source/charts/schema-registrar" "$work/chart"
values=$work/chart/schema-registrar/values.yaml
sed -i "s|^  repository: .*|  repository: ${image%:*}|" "$values"
# An empty tag follows the chart's version, also after `helm upgrade --reuse-values`.
if [ "${image##*:}" != "$version" ]; then
    sed -i "s|^  tag: \"\"|  tag: \"${image##*:}\"|" "$values"
fi
archive --directory "$work/chart" schema-registrar >"$output/schema-registrar-$version.tgz"

cd "$output"
sha256sum "$name.tar.gz" "$name-image.tar" "schema-registrar-$version.tgz" >SHA256SUMS
echo "wrote to $output, with the image $image:"
cat SHA256SUMS
