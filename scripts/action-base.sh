#!/usr/bin/env bash
# Prints the revision that the GitHub Action compares with in this event, or nothing.
# Besides GitHub's own variables, it reads DEFAULT_BRANCH, TARGET_BRANCH, BRANCHES, APPLIED_REF, BEFORE and PULL_REQUEST_HEAD, which action.yml sets.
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
        echo "origin/$1"
    fi
}

# Unlike HEAD^1, this works in a shallow checkout.
parent() {
    git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p' | sed -n "$1p"
}

is_long_lived_branch() {
    local pattern
    while IFS= read -r pattern; do
        # shellcheck disable=SC2053 # A * stands for any text.
        [[ -z $pattern || $GITHUB_REF != refs/heads/$pattern ]] || return 0
    done <<<"$BRANCHES"
    # Under a ruleset for all branches, a feature branch is protected too. That counts only for a job that applies it.
    [[ $GITHUB_REF == "refs/heads/$DEFAULT_BRANCH" || ($GITHUB_REF_PROTECTED == true && -n $APPLIED_REF) ]]
}

if [[ -n $PULL_REQUEST_HEAD && $(parent 2) == "$PULL_REQUEST_HEAD" ]]; then
    # GitHub may have merged with a newer commit than the event names.
    parent 1
elif [[ -n $PULL_REQUEST_HEAD ]]; then
    tip_of "$TARGET_BRANCH"
elif [[ $GITHUB_EVENT_NAME == merge_group || -z $DEFAULT_BRANCH ]]; then
    echo "$BEFORE"
elif is_long_lived_branch && [[ ! $BEFORE =~ ^0+$ ]]; then
    echo "$BEFORE"
else
    # With the previous commit as its base, the push after a break would pass.
    tip_of "$DEFAULT_BRANCH"
fi
