# Checks each merge request, and shows the findings as a test report.
# Set the variable REGISTRAR_REPOSITORY to this project's git URL.
schemas:
  image: rust:1
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: "0"
  cache:
    key: schema-registrar
    paths: [.tools]
  before_script:
    - cargo install --locked --root .tools --git "$REGISTRAR_REPOSITORY" schema-registrar
    # The programs that render. Remove the one that you do not use, and pin the versions that you deploy with.
    - command -v kustomize || test -x .tools/bin/kustomize || curl -fsSL "https://github.com/kubernetes-sigs/kustomize/releases/download/kustomize/v5.8.1/kustomize_v5.8.1_linux_amd64.tar.gz" | tar -xz -C .tools/bin
    - command -v helm || test -x .tools/bin/helm || curl -fsSL "https://get.helm.sh/helm-v4.2.0-linux-amd64.tar.gz" | tar -xz -C .tools/bin --strip-components=1 linux-amd64/helm
    - export PATH="$PWD/.tools/bin:$PATH"
    # If a chart with schemas has dependencies from a chart repository, run helm dependency build for it here.
  script:
    # The target branch may have gained a stricter level since this branch left it, so its tip is the base.
    - |
      set -o pipefail
      # In a fork's pipeline, origin is the fork, whose branch may be outdated.
      target=origin
      if [ "$CI_MERGE_REQUEST_PROJECT_URL" != "$CI_PROJECT_URL" ]; then
        target=$CI_MERGE_REQUEST_PROJECT_URL.git
      fi
      git -c credential.helper='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f' \
        fetch --quiet "$target" "$CI_MERGE_REQUEST_TARGET_BRANCH_NAME"
      schema-registrar check --render --against-git FETCH_HEAD -o junit | tee schemas.xml
  artifacts:
    when: always
    reports:
      junit: schemas.xml
