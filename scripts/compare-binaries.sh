#!/usr/bin/env bash
# Shows where two builds differ in the output, the exit code or the registry writes of check, plan or apply. Each plays
# tests/cases, the scenarios of those commands and the generated histories.
# Usage: compare-binaries.sh OLD NEW. The transcripts of a build are kept in target/transcripts, and used again.
set -euo pipefail

old=$(realpath "${1:?usage: compare-binaries.sh OLD NEW}")
new=$(realpath "${2:?usage: compare-binaries.sh OLD NEW}")
cd "$(dirname "$0")/.."
transcripts=$(realpath -m "${CARGO_TARGET_DIR:-target}/transcripts")

# A command writes to several subjects at once, so only the order of the writes to one subject counts.
sort_writes() {
    awk '{
        subject = ""
        if (/^> [A-Z]+ \//) { split($3, path, "/"); subject = path[3] } else { run += 1 }
        print run "\t" subject "\t" $0
    }' | LC_ALL=C sort --stable --field-separator=$'\t' --key=1,1n --key=2,2 | cut -f 3-
}

# Prints the folder that has the transcripts of a build.
play() {
    local binary=$1 folder
    folder=$transcripts/$(sha256sum <"$binary" | cut -c-12)
    if [[ ! -d $folder ]]; then
        rm -rf "$folder.new"
        mkdir -p "$folder.new"
        # A failed test ends its transcript early, which then shows as a difference.
        REGISTRAR_BINARY=$binary REGISTRAR_TRANSCRIPTS=$folder.new \
            cargo test --locked --no-fail-fast --test cluster --test offline -- --include-ignored \
            cli::cases:: cli::apply:: cli::check:: cli::parts:: \
            stress::pipelines::apply_does_what_plan_has_shown stress::release_histories \
            --skip debug_log --skip apply::requests >"$folder.log" 2>&1 ||
            echo "tests failed with $binary; see $folder.log" >&2
        # Ports, scratch folders, commit hashes and the ids of concurrent writes differ from run to run.
        sed -i -E 's/(127\.0\.0\.1|localhost):[0-9]+/HOST/g; s|/[^ "]*/tmp/[^ /"]+|SCRATCH|g; s/workspace(\.[0-9]+)+/SCRATCH/g' "$folder.new"/*
        sed -i -E 's/\b([0-9a-f]{40}|[0-9a-f]{8})\b/COMMIT/g; s/\b(id"?:?) [0-9]+/\1 N/g' "$folder.new"/*
        sed -i -E 's/^Usage: [^ ]+/Usage:/' "$folder.new"/*
        for file in "$folder.new"/*; do
            sort_writes <"$file" >"$folder.sorted"
            mv "$folder.sorted" "$file"
        done
        mv "$folder.new" "$folder"
    fi
    echo "$folder"
}

of_old=$(play "$old")
of_new=$(play "$new")
diff --recursive --unified --show-function-line='^\$ ' "$of_old" "$of_new"
echo "$(cat "$of_new"/* | grep -c '^\$ ') commands agree"
