#!/usr/bin/env bash
# Replaces the placeholder for the repository's address with the one that Cargo.toml names, in every tracked file.
# It also deletes the lines that explain the placeholder.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"
cd "$(dirname "$0")/.."

url=$(repository_url .)
[[ $url =~ ^https://github\.com/([A-Za-z0-9-]+)/([A-Za-z0-9._-]+)$ && $url != *.git ]] ||
    fail "the repository in Cargo.toml is \"$url\"; write it as https://github.com/ACCOUNT/NAME, without \".git\""
owner=${BASH_REMATCH[1]} name=${BASH_REMATCH[2]}
placeholder=OWNER
[ "$owner" != "$placeholder" ] || fail "the repository in Cargo.toml still has the placeholder $placeholder; set it first"

# A container registry accepts only lower case. The release workflow pushes to the same two names.
{ git grep -I -l -z -F -e "$placeholder/schema-registrar" -e "ghcr.io/$placeholder/" || true; } |
    xargs -0 -r sed -i \
        -e "/^\`$placeholder\` stands for /d" \
        -e "s|ghcr\.io/$placeholder/schema-registrar|ghcr.io/${owner,,}/${name,,}|g" \
        -e "s|ghcr\.io/$placeholder/|ghcr.io/${owner,,}/|g" \
        -e "s|$placeholder/schema-registrar|$owner/$name|g"

grep -qFx "home: $url" charts/schema-registrar/Chart.yaml ||
    fail "the files already have another address than Cargo.toml; undo the earlier \"make address\" with git, and run it again"
