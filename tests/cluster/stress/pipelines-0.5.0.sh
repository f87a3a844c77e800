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

# Across branches, the ref never drops a commit of the default branch, and never returns to an older hotfix.
if [ -n "$applied" ] && ! git merge-base --is-ancestor "$applied" HEAD; then
  git fetch --quiet origin HEAD
  git merge-base --is-ancestor "$(git merge-base "$applied" FETCH_HEAD)" HEAD || exit 0
  newer=$(git rev-list --date-order -1 HEAD "$applied")
  [ "$newer" != "$applied" ] || git merge-base --is-ancestor HEAD FETCH_HEAD || exit 0
fi
git push --quiet --force-with-lease="$APPLIED_REF:$applied" origin "HEAD:$APPLIED_REF"
