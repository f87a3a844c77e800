#!/usr/bin/env bash
# Prints the revision that the GitHub Action compares with in this event, or nothing if `check` has to decide.
# Besides GitHub's own variables, it reads DEFAULT_BRANCH, TARGET_BRANCH, IS_DEPLOYED_BRANCH, BEFORE and PULL_REQUEST_HEAD, which action.yml sets.
set -eo pipefail

# The remote origin may be a fork, so the branch comes from the workflow's repository.
tip_of() {
    local depth=
    # A shallow checkout does not show where the two branches diverged.
    [[ $(git rev-parse --is-shallow-repository) == false ]] || depth=--unshallow
    if git fetch --quiet --no-tags ${depth:+"$depth"} "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" "refs/heads/$1"; then
        git rev-parse FETCH_HEAD
    else
        # The checkout may have kept no credentials.
        echo "::warning::cannot fetch $1, so the base is origin/$1 at commit $(git rev-parse --short=8 "origin/$1"), which may be outdated" >&2
        echo "origin/$1"
    fi
}

# Unlike HEAD^1, this works in a shallow checkout.
parent() {
    git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p' | sed -n "$1p"
}

# By default, pull_request_target checks out a commit of the repository, which has none of the change.
is_without_change() {
    [[ $GITHUB_EVENT_NAME == pull_request_target && $(git rev-parse HEAD) == "$GITHUB_SHA" ]] ||
        git merge-base --is-ancestor HEAD "$1" 2>/dev/null
}

if [[ -n $PULL_REQUEST_HEAD && $(parent 2) == "$PULL_REQUEST_HEAD" ]]; then
    # GitHub may have merged with a newer commit than the event names.
    parent 1
elif [[ -n $PULL_REQUEST_HEAD ]]; then
    target=$(tip_of "$TARGET_BRANCH")
    is_without_change "$target" || echo "$target"
elif [[ $GITHUB_EVENT_NAME == merge_group || -z $DEFAULT_BRANCH ]]; then
    echo "$BEFORE"
elif [[ -n $IS_DEPLOYED_BRANCH && ! $BEFORE =~ ^0+$ ]]; then
    echo "$BEFORE"
else
    # With the previous commit as its base, the push after a break would pass.
    tip_of "$DEFAULT_BRANCH"
fi
