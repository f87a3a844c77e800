#!/usr/bin/env bash
# The first step of action.yml. Installs the release binary if the action's ref is a release that has one for this runner.
# Otherwise it sets the output build-key, under which the later steps cache a build.
set -euo pipefail

bin=$RUNNER_TEMP/schema-registrar/bin
download=$(mktemp -d "$RUNNER_TEMP/download.XXXXXX")
trap 'rm -rf "$download"' EXIT
echo "$bin" >>"$GITHUB_PATH"

build_instead() {
    echo "Building schema-registrar, because $1."
    # The runner does not tell an action its commit, and a branch or tag can move, so the key is a hash of the files.
    cd "$GITHUB_ACTION_PATH"
    tree=$(find . \( -path ./.git -o -path ./target \) -prune -o -type f -print0 | LC_ALL=C sort -z |
        xargs -0 git hash-object --no-filters -- | git hash-object --stdin)
    echo "build-key=schema-registrar-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$tree" >>"$GITHUB_OUTPUT"
    exit 0
}

version=$(sed -n '/^version = /{s/.*"\(.*\)".*/\1/p;q;}' "$GITHUB_ACTION_PATH/Cargo.toml")
[ "$ACTION_REF" = "v$version" ] || build_instead "\"$ACTION_REF\" is not the release tag v$version"
case $RUNNER_OS-$RUNNER_ARCH in
Linux-X64) archive=schema-registrar-$version-linux-amd64.tar.gz ;;
Linux-ARM64) archive=schema-registrar-$version-linux-arm64.tar.gz ;;
*) build_instead "releases have no binary for $RUNNER_OS on $RUNNER_ARCH" ;;
esac

cd "$download"
for file in "$archive" SHA256SUMS; do
    url=$GITHUB_SERVER_URL/$ACTION_REPOSITORY/releases/download/$ACTION_REF/$file
    curl --fail --silent --show-error --location --retry 2 --max-time 120 --output "$file" "$url" ||
        build_instead "$url cannot be downloaded"
done
if ! grep --quiet --line-regexp --fixed-strings -- "$(sha256sum "$archive")" SHA256SUMS; then
    echo "::error::$archive does not match the release's SHA256SUMS; run the job again, or pin the action to a commit to build it"
    exit 1
fi
tar xzf "$archive" schema-registrar
./schema-registrar --version || build_instead "the release binary does not start on this runner"
install -D schema-registrar "$bin/schema-registrar"
