# These check what you are about to commit. They are no gate for CI, where nothing differs from HEAD.
- id: schema-registrar
  name: Check schema compatibility
  # Downloads the release's binary on first use. For any other revision, it compiles the program.
  entry: scripts/pre-commit.sh check --against-git HEAD
  language: script
  files: \.(ya?ml|json|jsonschema|avsc|avdl|proto)$
  # References and levels may be in unchanged files.
  pass_filenames: false
# For a service that runs hooks without a network, such as pre-commit.ci. pre-commit compiles it when it installs the hook.
- id: schema-registrar-from-source
  name: Check schema compatibility
  entry: schema-registrar check --against-git HEAD
  language: rust
  files: \.(ya?ml|json|jsonschema|avsc|avdl|proto)$
  pass_filenames: false
