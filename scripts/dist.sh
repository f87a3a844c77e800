#!/usr/bin/env bash
# Writes the files of a release: the image for this machine's architecture, the chart, a manifest, tarballs, a bill
# of materials and their checksums.
# The tarballs have a static binary for each ARCHITECTURE, or BINARY itself if none is named.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

[ $# -ge 3 ] || fail "usage: dist.sh BINARY REPOSITORY:TAG DIRECTORY [ARCHITECTURE...]"
binary=$1 image=$2 output=$3
shift 3
source=$(dirname "$0")/..
version=$(sed -n 's/^appVersion: //p' "$source/charts/schema-registrar/Chart.yaml")
[ "$("$binary" --version)" = "schema-registrar $version" ] || fail "\"$binary\" is not version $version, which the chart installs; rebuild it"
name=schema-registrar-$version-linux-$(architecture)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/binary" "$work/chart" "$output"

strip -o "$work/binary/schema-registrar" "$binary"
tarballs=()
if [ $# -eq 0 ]; then
    tarballs+=("$("$source/scripts/tarball.sh" "$work/binary/schema-registrar" "$(platform)" "$output")")
fi
for architecture in "$@"; do
    static=$("$source/scripts/static.sh" "$architecture")
    tarballs+=("$("$source/scripts/tarball.sh" "$static" "linux-$architecture" "$output")")
done

"$source/scripts/image.sh" "$work/binary/schema-registrar" "$image" "$output/$name-image.tar" >/dev/null

# The packaged chart installs that image by default.
cp -R "$source/charts/schema-registrar" "$work/chart"
values=$work/chart/schema-registrar/values.yaml
sed -i "s|^  repository: .*|  repository: ${image%:*}|" "$values"
# An empty tag follows the chart's version, also after `helm upgrade --reuse-values`.
if [ "${image##*:}" != "$version" ]; then
    sed -i "s|^  tag: \"\"|  tag: \"${image##*:}\"|" "$values"
fi
archive --directory "$work/chart" schema-registrar | gzip --no-name >"$output/schema-registrar-$version.tgz"
"$source/scripts/manifest.sh" "$work/chart/schema-registrar" >"$output/schema-registrar-$version.yaml"
"$source/scripts/sbom.sh" >"$output/schema-registrar-$version.cdx.json"

cd "$output"
sha256sum "${tarballs[@]}" "$name-image.tar" "schema-registrar-$version".{tgz,yaml,cdx.json} >SHA256SUMS
echo "wrote to $output, with the image $image:"
cat SHA256SUMS
