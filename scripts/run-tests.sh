#!/usr/bin/env bash
# Runs the suites of one tier, and prints one line for each. Their full output goes to target/test-logs.
# Usage: run-tests.sh first|rest
set -uo pipefail
cd "$(dirname "$0")/.." || exit

tier=${1:?usage: run-tests.sh first|rest}
# One tier selects these and the other skips them, so no test can be in neither.
mapfile -t first_tier < <(grep '^[a-z]' tests/cluster/first-tier.txt)

target=${CARGO_TARGET_DIR:-target}
logs=$target/test-logs
rm -rf "$logs" || exit
mkdir -p "$logs" || exit

# It mostly waits for the disk, so it runs beside the suites.
scripts/remove-old-scratch.sh &
# Otherwise a suite would delete the server logs of one that has ended.
export KEEP_SCRATCH=1
export CARGO_TERM_COLOR=never
# A failed assertion names its line, and a backtrace would push that off the screen.
export RUST_BACKTRACE=0

duration() {
    printf '%d min %02d s' $(($1 / 60)) $(($1 % 60))
}

# Prints the numbers of passed, failed and skipped tests in these logs. A skipped test says so, and then passes.
count() {
    awk '/^test result: / { passed += $4; failed += $6 }
        /harness: SKIPPED / { skipped += 1 }
        END { printf "%d passed, %d failed, %d skipped", passed - skipped, failed, skipped }' "$@"
}

# Usage: step NAME DESCRIPTION CARGO_TEST_ARGUMENT...
step() {
    local name=$1 description=$2 start=$SECONDS result=ok
    shift 2
    cargo test --locked "$@" >"$logs/$name.log" 2>&1 </dev/null && touch "$logs/$name.passed" || result=FAILED
    local counts=
    [[ $name == build || $name == install ]] || counts=$(count "$logs/$name.log")
    printf '%-8s %-6s %11s  %-46s %s\n' "$name" "$result" "$(duration $((SECONDS - start)))" "$description" "$counts"
    [[ $result == ok ]]
}

# Prints each failed test with its cause. A step that failed in another way shows the end of its log.
explain() {
    local log=$1
    printf '\n=== %s ===\n' "$log"
    if grep -q '^failures:$' "$log"; then
        sed -n '/^failures:$/,$p' "$log"
    else
        grep -v '^ *\(Compiling\|Download\)' "$log" | tail -n 60
    fi
}

finish() {
    local name status=0
    for name in "${steps[@]}"; do
        [[ -e $logs/$name.passed ]] && continue
        status=1
        [[ -e $logs/$name.log ]] && explain "$logs/$name.log"
    done
    echo
    sed -n 's/.*harness: \(SKIPPED .*\)/\1/p' "$logs"/*.log
    ((status == 0)) || echo "FAILED. The suites' output is in $logs, and the servers' logs are in $target/tmp."
    local suites=()
    for log in "$logs"/*.log; do
        [[ $log == */install.log ]] || suites+=("$log")
    done
    echo "total: $(count "${suites[@]}")"
    echo "time: $(duration $SECONDS)"
    exit $status
}

# These suites only compute. They use the time in which the others wait for servers.
without_servers() {
    local threads
    threads=$(nproc)
    step unit "the library's unit tests" --lib -- --test-threads="$threads"
    step offline "the engine, the command line and the docs" --test offline -- --test-threads="$threads" \
        --skip properties:: --skip soundness:: --skip hidden_breaks::
    step doc "the library's examples" --doc
}

with_servers() {
    step install "servers and tools, on first use" --test cluster -- --ignored --exact setup::install || return
    if [[ $tier == first ]]; then
        step demo "the demo and the tutorial" --test demo &
        step cluster "the CRDs and main scenarios on real servers" --test cluster -- --skip stress:: "${first_tier[@]}"
    else
        step cluster "the other scenarios on real servers" --test cluster -- --skip stress:: "${first_tier[@]/#/--skip=}"
    fi
    wait
}

# Background jobs ignore Ctrl-C, so it is passed on to the whole process group.
trap 'trap - INT; kill -TERM 0' INT

steps=(build install cluster)
echo "Compiling, which takes minutes the first time. To follow a step, read its log in $logs."
if step build "the product and its tests" --no-run; then
    if [[ $tier == first ]]; then
        steps+=(unit offline doc demo)
        without_servers &
    fi
    with_servers
    wait
fi
finish
