# Writes the page of fields, from the JSON Schemas of the kinds.

def rows($prefix):
    (.required // []) as $required
    | (.properties // {}) | to_entries[]
    | ($prefix + .key) as $path
    | (if IN(.key; $required[]) then "Required. " else "" end) as $note
    | (.value.description // error("\($path) has no description") | gsub("\\|"; "\\|") | gsub("<"; "&lt;")) as $meaning
    | "| `\($path)` | \($note)\($meaning) |", (.value.items // .value | rows($path + "."));

"# Fields\n\nThese are the fields of each `spec`. `kubectl explain` also describes those of `status`.",
(.[].properties | "\n## \(.kind.const // .kind.enum[0])\n\n| Field | Meaning |\n|---|---|", (.spec | rows("spec.")))
