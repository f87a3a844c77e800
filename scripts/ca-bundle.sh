#!/usr/bin/env bash
# Prints today's bundle of the CAs that Mozilla trusts, from the package certifi. A system's own bundle can be years old.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
python3 -m venv "$work" || fail "this needs Python 3 with venv; install python3-venv"
"$work/bin/pip" install --quiet --disable-pip-version-check certifi >&2
"$work/bin/python" -m certifi --contents
