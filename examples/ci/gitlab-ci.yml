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
    - export PATH="$PWD/.tools/bin:$PATH"
  script:
    - set -o pipefail; schema-registrar check --against-git "$CI_MERGE_REQUEST_DIFF_BASE_SHA" -o junit | tee schemas.xml
  artifacts:
    when: always
    reports:
      junit: schemas.xml
