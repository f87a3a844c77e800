#!/usr/bin/env bash
# Runs schema-registrar for the pre-commit hook. On first use it downloads the release binary, or else compiles the program.
set -euo pipefail

# pre-commit keeps one clone of this repository for each revision, so the binary is kept in it.
source=$(cd "$(dirname "$0")/.." && pwd)
root=$source/target/pre-commit

install_program() (
    # In a hook, these variables describe the user's repository.
    # shellcheck disable=SC2046
    unset $(git rev-parse --local-env-vars)
    cd "$source"
    repository=$(git remote get-url origin | sed -E 's|^(ssh://)?git@([^:/]+)[:/]|https://\2/|; s|//[^/]*@|//|; s|(\.git)?/?$||')
    status=0
    why=$(bash scripts/download.sh "$repository" "$(git rev-parse HEAD)" "$root/bin") || status=$?
    ((status == 3)) || exit "$status"
    echo "Compiling schema-registrar, which takes minutes and needs Rust, because $why."
    cargo install --locked --path . --root "$root" --target-dir "$root/build"
    rm -rf "$root/build"
)

[ -x "$root/bin/schema-registrar" ] || install_program >&2
exec "$root/bin/schema-registrar" "$@"
