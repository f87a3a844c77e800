name: Schema Registrar check
description: Rejects incompatible schema changes in a pull request.
inputs:
  paths:
    description: Files or directories, one per line.
    default: .
  base:
    description: The git revision to compare with. Check out with fetch-depth 0.
    default: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha || github.event.before }}
  registry:
    description: A registry URL to check against. Credentials come from SCHEMA_REGISTRAR_* variables.
  fail-on:
    description: error, advice, or a comma-separated list of advice codes.
    default: error
runs:
  using: composite
  steps:
    - uses: actions/cache@v4
      with:
        path: ~/.schema-registrar
        key: schema-registrar-${{ runner.os }}-${{ runner.arch }}-${{ github.action_path }}
    - shell: bash
      run: |
        [ -x ~/.schema-registrar/bin/schema-registrar ] || cargo install --locked --path "$GITHUB_ACTION_PATH" --root ~/.schema-registrar
        echo ~/.schema-registrar/bin >> "$GITHUB_PATH"
    - shell: bash
      env:
        PATHS: ${{ inputs.paths }}
        BASE: ${{ inputs.base }}
        REGISTRY: ${{ inputs.registry }}
        FAIL_ON: ${{ inputs.fail-on }}
        DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
      run: |
        # The first push of a branch has no previous commit, so it is compared with the default branch.
        wanted=$BASE
        if [[ $BASE =~ ^0+$ ]]; then
          BASE=origin/$DEFAULT_BRANCH wanted=+refs/heads/$DEFAULT_BRANCH:refs/remotes/origin/$DEFAULT_BRANCH
        fi
        # A shallow checkout or a force push lacks the base.
        if [ -n "$BASE" ] && ! git cat-file -e "$BASE^{commit}" 2>/dev/null; then
          git fetch --quiet --no-tags origin -- "$wanted" || true
        fi
        mapfile -t paths < <(grep . <<< "$PATHS")
        schema-registrar check -o github --fail-on="$FAIL_ON" ${BASE:+--against-git="$BASE"} ${REGISTRY:+--registry="$REGISTRY"} -- "${paths[@]}"
