#!/usr/bin/env bash
# The first step of action.yml. Installs the release binary if the action's ref is a release that has one for this runner.
# Otherwise it sets the output build-key, under which the later steps cache a build.
set -euo pipefail

bin=$RUNNER_TEMP/schema-registrar/bin
echo "$bin" >>"$GITHUB_PATH"

status=0
why=$(bash "$GITHUB_ACTION_PATH/scripts/download.sh" "$GITHUB_SERVER_URL/$ACTION_REPOSITORY" "$ACTION_REF" "$bin") || status=$?
((status == 3)) || exit "$status"

echo "Building schema-registrar, because $why."
# The runner does not tell an action its commit, and a branch or tag can move, so the key is a hash of the files.
cd "$GITHUB_ACTION_PATH"
tree=$(find . \( -path ./.git -o -path ./target \) -prune -o -type f -print0 | LC_ALL=C sort -z |
    xargs -0 git hash-object --no-filters -- | git hash-object --stdin)
echo "build-key=schema-registrar-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$tree" >>"$GITHUB_OUTPUT"
