#!/usr/bin/env bash
# Builds a static Linux binary on any machine, and prints its path. Zig compiles and links the C parts.
# The architecture is this machine's by default.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

case ${1:-$(architecture)} in
    amd64) target=x86_64-unknown-linux-musl ;;
    arm64) target=aarch64-unknown-linux-musl ;;
    *) fail "usage: static.sh [amd64|arm64]" ;;
esac
cd "$(dirname "$0")/.."

zigbuild=0.25.1 zig=0.17.1
tools=${XDG_CACHE_HOME:-$HOME/.cache}/schema-registrar/cargo-zigbuild-$zigbuild-$zig
if [ ! -x "$tools/bin/cargo-zigbuild" ]; then
    python3 -m venv "$tools" || fail "this needs Python 3 with venv; install python3-venv"
    "$tools/bin/pip" install --quiet "cargo-zigbuild==$zigbuild" "ziglang==$zig" >&2
fi
if [ ! -d "$(rustc --print target-libdir --target "$target")" ]; then
    rustup target add "$target" >&2 || fail "Rust lacks the standard library for $target; install it"
fi

# The strip of this machine may not know the target's format.
PATH=$tools/bin:$PATH cargo zigbuild --locked --release --target "$target" \
    --config 'profile.release.package.schema-registrar.strip=true' >&2
echo "${CARGO_TARGET_DIR:-$PWD/target}/$target/release/schema-registrar"
