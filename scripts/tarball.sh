#!/usr/bin/env bash
# Packs a stripped binary as the release's tarball for a platform, and prints the tarball's name.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

[ $# -eq 3 ] || fail "usage: tarball.sh BINARY SYSTEM-ARCHITECTURE DIRECTORY"
binary=$1 platform=$2 output=$3
source=$(dirname "$0")/..
name=$(tarball_name "$(crate_version "$source")" "$platform")
program=$(program_name "$platform")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$output"
cp "$binary" "$work/$program"
documents=(LICENSE README.md THIRD-PARTY-NOTICES.txt)
cp "${documents[@]/#/$source/}" "$work"
archive --directory "$work" "$program" "${documents[@]}" | gzip --no-name >"$output/$name"
echo "$name"
