#!/usr/bin/env bash
# Builds the manual as a site with search, and checks its links.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/packaging.sh"

[ $# -eq 1 ] || fail "usage: site.sh DIRECTORY"
mkdir -p "$1"
[ -z "$(ls -A "$1")" ] || [ -f "$1/toc.html" ] || fail "\"$1\" has other files, which mdBook would delete; name an empty directory"
output=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."
mdbook=$(tool mdbook mdbook 0.5.2)
lychee=$(tool lychee lychee 0.23.0)
jq=$(tool jq jq 1.8.2)

book=$(mktemp -d)
trap 'rm -rf "$book"' EXIT

# The site has the layout of the repository, so that the same relative links work in both.
linked_directories=(examples integrations tests/offline/cli/schemas)
linked_files=(.pre-commit-hooks.yaml action.yml charts/schema-registrar/{values.yaml,files} tests/offline/conformance/slice/clients.jsonl)
mkdir "$book/src"
cp -R --parents ./*.md docs "${linked_directories[@]}" "${linked_files[@]}" "$book/src"
mv "$book/src/docs/site/"* "$book"

# Only the site has the page of fields. In a cluster, `kubectl explain` shows them.
"$jq" --raw-output --slurp --from-file "$book/fields.jq" integrations/json-schema/schemaregistrar.dev/*_v1alpha1.json \
    >"$book/src/docs/reference/fields.md"
sed -i '/^| Resources |/s/ |$/, [fields](reference\/fields.md) |/' "$book/src/docs/README.md"

# A link to a directory gets a list of its files.
while IFS= read -r directory; do
    list=$(find "$directory" -mindepth 1 -maxdepth 1 -not -name '*.md' -printf '<li><a href="%f">%f</a></li>\n' | sort)
    printf '<!DOCTYPE html>\n<title>%s</title>\n<ul>\n%s\n</ul>\n' "${directory#"$book/src/"}" "$list" >"$directory/index.html"
done < <(find "${linked_directories[@]/#/$book/src/}" -type d)

# The navigation follows docs/README.md: its headings are the parts, and its links are the pages.
awk '
    BEGIN { print "[Schema Registrar](README.md)\n[Contents](docs/README.md)" }
    /^## / { part = substr($0, 4) }
    {
        for (rest = $0; match(rest, /\[[^]]+\]\([^)#]+\.md\)/); rest = substr(rest, RSTART + RLENGTH)) {
            split(substr(rest, RSTART + 1, RLENGTH - 2), link, /\]\(/)
            page = link[2] ~ /^\.\.\// ? substr(link[2], 4) : "docs/" link[2]
            if (is_listed[page]++) continue
            if (part != printed_part) print "\n# " (printed_part = part)
            printf "- [%s%s](%s)\n", toupper(substr(link[1], 1, 1)), substr(link[1], 2), page
        }
    }' "$book/src/docs/README.md" >"$book/src/SUMMARY.md"

"$mdbook" build "$book" --dest-dir "$output"
"$lychee" --offline --no-progress --include-fragments --index-files index.html --root-dir "$output" \
    --exclude-path 404.html "$output/**/*.html"
echo "wrote $output/index.html"
