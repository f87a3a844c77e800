#!/usr/bin/env bash
# Installs this machine's binary from the release that these files belong to, and verifies its checksum.
# Exits with 3, and prints the reason, if the program has to be compiled instead.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

[ $# -eq 3 ] || fail "usage: download.sh REPOSITORY_URL TAG_OR_COMMIT DIRECTORY"
repository=$1 revision=$2 bin=$3
version=$(crate_version "$(dirname "$0")/..")

unavailable() {
    echo "$1"
    exit 3
}

is_release() {
    [ "$revision" != "v$version" ] || return 0
    [[ $revision =~ ^[0-9a-f]{40}$ ]] || return 1
    local tags
    tags=$(GIT_TERMINAL_PROMPT=0 git ls-remote "$repository" "refs/tags/v$version" "refs/tags/v$version^{}" 2>/dev/null) || return 1
    [[ $tags == *"$revision"* ]]
}

checksum() {
    if command -v sha256sum >/dev/null; then sha256sum; else shasum --algorithm 256; fi <"$1" | cut -d ' ' -f 1
}

is_release || unavailable "\"$revision\" is not the release tag v$version"
platform=$(platform) || unavailable "releases have no binary for $(uname -s) on $(uname -m)"
tarball=$(tarball_name "$version" "$platform")
program=$(program_name "$platform")

mkdir -p "$bin"
download=$(mktemp -d "$bin/download.XXXXXX")
trap 'rm -rf "$download"' EXIT
for file in "$tarball" SHA256SUMS; do
    url=$repository/releases/download/v$version/$file
    curl --fail --silent --show-error --location --retry 2 --max-time 120 --output "$download/$file" "$url" ||
        unavailable "$url cannot be downloaded"
done
grep -qxF -- "$(checksum "$download/$tarball")  $tarball" "$download/SHA256SUMS" ||
    fail "$tarball does not match the release's SHA256SUMS; try again, and report it if that fails too"
# GNU tar would take the colon and the backslashes in a Windows path for syntax.
(cd "$download" && tar xzf "$tarball" "$program")
"$download/$program" --version >&2 || unavailable "the release binary does not start on this machine"
mv "$download/$program" "$bin/$program"
