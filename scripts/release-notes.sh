#!/usr/bin/env bash
# Prints the changelog's section for the crate's version, with links that work on the page of its release.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"
cd "$(dirname "$0")/.."

version=$(crate_version .)
notes=$(awk -v heading="## $version" '/^## / { is_inside = $0 == heading; next } is_inside' CHANGELOG.md)
[ -n "$notes" ] || fail "CHANGELOG.md has no section \"## $version\"; add it"
files=$(repository_url .)/blob/v$version
sed -E -e "s|\]\(#|](CHANGELOG.md#|g" -e "s|\]\(([^:)]+)\)|]($files/\1)|g" <<<"$notes"
