#!/usr/bin/env bash
# Runs a command, and prints its result and time. That line is also appended to the file that STEP_TIMES names.
# Usage: timed.sh NAME COMMAND...
set -uo pipefail

name=${1:?usage: timed.sh NAME COMMAND...}
shift

"$@"
status=$?

result=ok
((status == 0)) || result=FAILED
printf '%-32s %-6s %3d min %02d s\n' "$name" "$result" $((SECONDS / 60)) $((SECONDS % 60)) | tee -a "${STEP_TIMES:-/dev/null}"
exit "$status"
