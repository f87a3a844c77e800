name: Schema Registrar check
description: Rejects incompatible schema changes in a pull request.
inputs:
  paths:
    description: Files or directories, one per line.
    default: .
  base:
    description: The git revision to compare with. By default, the event decides. Check out with fetch-depth 0.
    default: (event)
  registry:
    description: A registry URL to check against. Credentials come from SCHEMA_REGISTRAR_* variables.
  applied-ref:
    description: >-
      Writes to the registry instead of checking, and records each success in this ref, such as refs/applied/production.
      The job needs the permission contents write. A pull request or a feature branch only checks.
  branches:
    description: Further branches or tags that you deploy, one per line. A * stands for any text. A push to them is compared with the previous one, and writes with applied-ref.
  render:
    description: Whether to render kustomize overlays and Helm charts. With registry, that also needs environment.
    default: "true"
  environment:
    description: Checks only this environment.
  fail-on:
    description: error, advice, or a comma-separated list of advice codes. A check adds them to failOn of registrar.yaml.
runs:
  using: composite
  steps:
    - id: release
      shell: bash
      env:
        # In a composite action, these two are set only within env.
        ACTION_REPOSITORY: ${{ github.action_repository }}
        ACTION_REF: ${{ github.action_ref }}
      run: bash "$GITHUB_ACTION_PATH/scripts/action-setup.sh"
    - id: cache
      if: steps.release.outputs.build-key
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/schema-registrar
        key: ${{ steps.release.outputs.build-key }}
    - if: steps.release.outputs.build-key && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: cargo install --locked --force --path "$GITHUB_ACTION_PATH" --root "$RUNNER_TEMP/schema-registrar"
    # actions/cache would save at the end of the job, and only if the check has passed.
    - if: steps.release.outputs.build-key && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/schema-registrar
        key: ${{ steps.release.outputs.build-key }}
    - shell: bash
      env:
        PATHS: ${{ inputs.paths }}
        BASE: ${{ inputs.base }}
        REGISTRY: ${{ inputs.registry }}
        APPLIED_REF: ${{ inputs.applied-ref }}
        BRANCHES: ${{ inputs.branches }}
        RENDER: ${{ inputs.render }}
        ENVIRONMENT: ${{ inputs.environment }}
        FAIL_ON: ${{ inputs.fail-on }}
        DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        TARGET_BRANCH: ${{ github.event.pull_request.base.ref }}
        PULL_REQUEST_HEAD: ${{ github.event.pull_request.head.sha }}
        BEFORE: ${{ github.event.merge_group.base_sha || github.event.before }}
      run: |
        # In a container job, another user owns the checkout. This trusts it for the present step only.
        count=${GIT_CONFIG_COUNT:-0}
        export "GIT_CONFIG_KEY_$count=safe.directory" "GIT_CONFIG_VALUE_$count=$GITHUB_WORKSPACE" GIT_CONFIG_COUNT=$((count + 1))
        # Git before 2.38 takes that setting only from a file, which ends with the container.
        if [[ $(git rev-parse 2>&1 || true) == *safe.directory* ]]; then
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
        fi
        export IS_DEPLOYED_BRANCH=
        branch_flags=()
        while IFS= read -r pattern; do
          [ -n "$pattern" ] || continue
          branch_flags+=(--branch="$pattern")
          # shellcheck disable=SC2053 # A * stands for any text.
          [[ $GITHUB_REF != refs/heads/$pattern ]] || IS_DEPLOYED_BRANCH=true
        done <<< "$DEFAULT_BRANCH"$'\n'"$BRANCHES"
        if [ "$BASE" = "(event)" ]; then
          BASE=$(bash "$GITHUB_ACTION_PATH/scripts/action-base.sh")
        fi
        # The first push of a branch has no previous commit, so it is compared with the default branch.
        wanted=$BASE
        if [[ $BASE =~ ^0+$ ]]; then
          BASE=origin/$DEFAULT_BRANCH wanted=+refs/heads/$DEFAULT_BRANCH:refs/remotes/origin/$DEFAULT_BRANCH
        fi
        # A shallow checkout or a force push lacks the base.
        if [ -n "$BASE" ] && ! git cat-file -e "$BASE^{commit}" 2>/dev/null; then
          git fetch --quiet --no-tags origin -- "$wanted" || true
        fi
        paths=()
        while IFS= read -r path; do
          [ -z "$path" ] || paths+=("$path")
        done <<< "$PATHS"
        # A registry belongs to one environment, so without its name only the files themselves can be checked there.
        render=--render
        if [ -z "$ENVIRONMENT" ] && { [ "$RENDER" = false ] || [ -n "$REGISTRY" ]; }; then
          render=
        fi
        if [[ -n $APPLIED_REF && $GITHUB_EVENT_NAME != pull_request* && $GITHUB_EVENT_NAME != merge_group ]]; then
          if [[ -n $IS_DEPLOYED_BRANCH || $GITHUB_REF != refs/heads/* || -z $DEFAULT_BRANCH ]]; then
            exec schema-registrar apply --registry="$REGISTRY" --applied-ref="$APPLIED_REF" "${branch_flags[@]}" -o github \
              --fail-on="$FAIL_ON" $render ${ENVIRONMENT:+--environment="$ENVIRONMENT"} -- "${paths[@]}"
          fi
          echo '::warning::this branch is only checked; if you deploy it, list it in the input "branches"'
        fi
        schema-registrar check -o github --fail-on="$FAIL_ON" ${BASE:+--against-git="$BASE"} ${REGISTRY:+--registry="$REGISTRY"} \
          $render ${ENVIRONMENT:+--environment="$ENVIRONMENT"} -- "${paths[@]}"
