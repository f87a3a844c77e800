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
      - uses: OWNER/schema-registrar@v0.7.0
        with: {fail-on: "StaleOutput,NotDeployed,SubjectChanged,InvalidElsewhere,BreaksRevertedVersion,NumberReused"}
