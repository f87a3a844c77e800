# Checks what you are about to commit. It is no gate for CI, where nothing differs from HEAD.
- id: schema-registrar
  name: Check schema compatibility
  entry: schema-registrar check --against-git HEAD
  language: rust
  files: \.(ya?ml|json|jsonschema|avsc|avdl|proto)$
  # References and levels may be in unchanged files.
  pass_filenames: false
