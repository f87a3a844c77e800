#!/usr/bin/env bash
# Removes the server logs and data of earlier test runs.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

# A scratch folder ends with its process id. Those of a running sandbox stay.
for folder in "${CARGO_TARGET_DIR:-target}"/tmp/*.*; do
    [[ -d /proc/${folder##*.} ]] || printf '%s\0' "$folder"
done | xargs -0 rm -rf
