#!/usr/bin/env bash
# Runs every suite that `make test` leaves out. A failed suite does not stop the others.
# Usage: slow-suites.sh BINARY, which is the path of the product that the tests build
set -uo pipefail
cd "$(dirname "$0")/.." || exit

binary=${1:?usage: slow-suites.sh BINARY}

scripts/remove-old-scratch.sh
# Otherwise a suite would delete the server logs of one that has failed.
export KEEP_SCRATCH=1

status=0
# Makes these targets side by side.
step() {
    scripts/timed.sh "$*" make --no-print-directory --keep-going --jobs BINARY="$binary" "$@" || status=$?
}

step test-rest
step extra-binary
step test-stress
# The first suite of each pair often waits, and the second one mostly computes. Those of similar length are paired.
step test-fakes test-generated
step test-pod test-release
exit "$status"
