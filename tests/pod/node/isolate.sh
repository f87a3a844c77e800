#!/usr/bin/env bash
# Usage: isolate.sh STATE COMMAND...
# Runs a command on a new Kubernetes node that has its own cgroups and namespaces, and removes them afterwards.
set -euo pipefail

cgroups=()
node=

remove_cgroup() {
    # A cgroup is busy until the kernel has finished with its last process.
    for _ in {1..100}; do
        find "$1" -depth -type d -delete 2>/dev/null && return
        sleep 0.1
    done
    echo "isolate.sh: cannot remove the cgroup $1" >&2
    return 1
}

# shellcheck disable=SC2329 # The trap calls it.
clean_up() {
    local status=$?
    # unshare takes process 1 with it, and that ends every process, mount and interface of the node.
    if [ -n "$node" ]; then
        kill -KILL "$node" 2>/dev/null || true
        wait "$node" 2>/dev/null || true
    fi
    for cgroup in "${cgroups[@]}"; do
        remove_cgroup "$cgroup" || status=1
    done
    exit "$status"
}
trap clean_up EXIT

# Nested in this process's cgroups, so that its limits apply to the node too.
while IFS=: read -r _ controllers path; do
    hierarchy=/sys/fs/cgroup/${controllers#name=}
    [ -n "$controllers" ] || hierarchy=/sys/fs/cgroup/unified
    parent=$hierarchy${path%/}
    [ -d "$parent" ] || continue
    # A run that was killed leaves its empty cgroups behind.
    for earlier in "$parent"/schema-registrar-node.*; do
        if [ -d "$earlier" ] && [ ! -d "/proc/${earlier##*.}" ]; then remove_cgroup "$earlier"; fi
    done
    cgroup=$parent/schema-registrar-node.$$
    mkdir "$cgroup"
    cgroups+=("$cgroup")
    if [ "$controllers" = cpuset ]; then
        cat "$parent/cpuset.cpus" >"$cgroup/cpuset.cpus"
        cat "$parent/cpuset.mems" >"$cgroup/cpuset.mems"
    fi
done </proc/self/cgroup

(
    for cgroup in "${cgroups[@]}"; do
        echo "$BASHPID" >"$cgroup/cgroup.procs"
    done
    exec unshare --cgroup --ipc --mount --net --pid --uts --fork --kill-child --mount-proc --propagation=private \
        "$(dirname "$0")/boot.sh" "$@"
) &
node=$!
status=0
wait "$node" || status=$?
node=
exit "$status"
