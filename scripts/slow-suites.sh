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
# Makes these targets, up to three at a time.
step() {
    scripts/timed.sh "$*" make --no-print-directory --keep-going --jobs=3 BINARY="$binary" "$@" || status=$?
}

step test-rest
step extra-binary
step test-stress
# The first two often wait, and the others mostly compute. The first one lasts about as long as all the rest.
step test-pod test-fakes test-release test-generated
exit "$status"
