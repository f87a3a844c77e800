name: schemas
on:
  pull_request:
  push: {branches: [main]}
permissions: {contents: read}
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0}
      - uses: actions/checkout@v7
        with:
          repository: example/platform    # If it is private, add a token that may read it.
          path: .platform
          sparse-checkout: /shared-registry.yaml
          sparse-checkout-cone-mode: false
      - uses: OWNER/schema-registrar@v0.9.0
        with:
          paths: |
            .
            .platform/shared-registry.yaml
