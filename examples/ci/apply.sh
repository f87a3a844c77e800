#!/bin/sh
# Applies this checkout to $REGISTRY. Then it moves the ref $APPLIED_REF on origin, to record which commit was applied.
set -eu

git fetch --quiet origin "+refs/heads/*:refs/remotes/origin/*"
applied=$(git ls-remote origin "$APPLIED_REF")
applied=${applied%%[!0-9a-f]*}
if [ -n "$applied" ]; then
  git fetch --quiet origin "$APPLIED_REF"
  if [ "$applied" != "$(git rev-parse HEAD)" ] && git merge-base --is-ancestor HEAD "$applied"; then
    echo "A later commit, $applied, is applied already."
    exit 0
  fi
fi

schema-registrar apply --registry "$REGISTRY" --against-git "$applied" "$@"

# An old hotfix that runs again must not move the ref back.
if [ -z "$applied" ] || [ "$(git rev-list --date-order -1 HEAD "$applied")" != "$applied" ]; then
  git push --quiet --force-with-lease="$APPLIED_REF:$applied" origin "HEAD:$APPLIED_REF"
fi
