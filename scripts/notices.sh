#!/usr/bin/env bash
# Writes THIRD-PARTY-NOTICES.txt: the licences of the crates in the binary, and their NOTICE files.
# The file is committed, so that packing a release needs no further tool. It has no versions, so most updates leave it alone.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

[ $# -eq 1 ] || fail "usage: notices.sh CARGO_ABOUT"
about=$1
cd "$(dirname "$0")/.."

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cargo fetch --locked
"$about" generate --locked --offline --fail --config scripts/notices/about.toml scripts/notices/licences.hbs >"$work/licences"

# cargo-about leaves out the NOTICE files, which the Apache License requires. The template lists where to look for them.
notice_files() {
    sed -n 's/^manifest: //p' "$work/licences" | while read -r name manifest; do
        for notice in "${manifest%/*}"/NOTICE*; do
            [ -f "$notice" ] || continue
            printf '%080d\n' 0 | tr 0 =
            printf 'The NOTICE file of %s:\n\n%s\n\n' "$name" "$(cat "$notice")"
        done
    done
}

{
    cat scripts/notices/preface.txt
    notice_files
    grep -v '^manifest: ' "$work/licences"
} | tr -d '\r' | uniq >"$work/notices"
cp "$work/notices" THIRD-PARTY-NOTICES.txt
