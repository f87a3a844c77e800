//! The text of a new `registrar.yaml`.

use std::path::Path;

use super::adoption::Adoption;
use super::layout::Layout;
use super::rules::SubjectRule;
use super::survey::relative_path_text;
use crate::cli::output::escape_controls_in_json;
use crate::repository::renderers::definition::Environment;

/// Quotes text as a JSON string, which is valid YAML, so that no file name is read as syntax.
fn quoted(text: &str) -> String {
    escape_controls_in_json(&serde_json::Value::from(text).to_string())
}

/// A key with its items, or with a commented example if there are none.
fn yaml_list(key: &str, items: impl Iterator<Item = String>, example: &str) -> String {
    let items: String = items.map(|item| format!("\n  - {item}")).collect();
    if items.is_empty() { format!("# {key}:\n#   - {example}") } else { format!("{key}:{items}") }
}

fn environment_as_yaml(environment: &Environment, directory: &Path) -> String {
    let path = |path: &Path| quoted(&relative_path_text(path, directory));
    let key = if environment.chart.is_some() { "chart" } else { "kustomize" };
    let values: Vec<_> = environment.values.iter().map(|file| path(file)).collect();
    let values = if values.is_empty() { String::new() } else { format!(", values: [{}]", values.join(", ")) };
    format!("{{name: {}, {key}: {}{values}}}", quoted(&environment.name), path(environment.root()))
}

pub fn render_project_file(layout: &Layout, releases: Option<&str>, directory: &Path) -> String {
    let releases =
        releases.map_or(r##"# releases: "v*""##.to_owned(), |pattern| format!("releases: {}", quoted(pattern)));
    let include = yaml_list("include", layout.roots.iter().map(|root| quoted(&root.path)), "schemas");
    let exclude = yaml_list("exclude", layout.exclude.iter().map(|glob| quoted(glob)), r#""drafts/*""#);
    let subjects = layout.subjects.iter().map(|SubjectRule { path, subject, level, references, .. }| {
        let level = level.map(|level| format!(", compatibility: {level}")).unwrap_or_default();
        let references: Vec<_> = (references.iter())
            .map(|reference| format!("{{name: {}, subject: {}}}", quoted(&reference.name), quoted(&reference.subject)))
            .collect();
        let references =
            if references.is_empty() { String::new() } else { format!(", references: [{}]", references.join(", ")) };
        format!("{{files: {}, subject: {}{level}{references}}}", quoted(path), quoted(subject))
    });
    let formats =
        layout.formats.iter().map(|(glob, format)| format!("{{files: {}, schemaType: {format}}}", quoted(glob)));
    let level = layout.level.map_or("# compatibility: BACKWARD".to_owned(), |level| format!("compatibility: {level}"));
    let environments = layout.environments.iter().map(|environment| environment_as_yaml(environment, directory));
    let environments = yaml_list("environments", environments, "{name: production, kustomize: envs/production}");
    let rules = yaml_list(
        "rules",
        subjects.chain(formats),
        r#"{files: "*/Order.avsc", subject: orders-value, compatibility: FULL}"#,
    );
    let output = &layout.output;
    let normalize = layout.recipe.normalize_line();
    let avro_types = layout.recipe.avro_types_line();
    let beside_application = if layout.is_new && layout.recipe.has_applications() { "" } else { "# " };
    let (acknowledge, acknowledged) = if layout.is_new && layout.recipe.needs_no_lookups() {
        (
            "",
            "  - {subject: \"*\", code: NotFindable, path: lookup, reason: \"Go and Node producers are given their ids\"}\n",
        )
    } else {
        ("# ", "")
    };
    let global_level = layout.adoption.as_ref().and_then(Adoption::global_level).map_or_else(String::new, |level| {
        format!("\n\n# The registry's global level. `check` assumes it, and `apply --global` sets it.\nglobalCompatibility: {level}")
    });
    let review = match layout.adoption {
        Some(_) => "These subjects and levels were found in the registry.",
        None => "Serializers look for TOPIC-value or TOPIC-key by default, so rename these before the first apply.",
    };
    format!(
        r#"# Settings for schema-registrar check, plan, apply and generate. Paths are relative to this file.

# The directories with schema files. Imports and default subjects are relative to them.
{include}

# Globs of files to skip.
{exclude}

# Where `generate` writes a Schema resource for each file.
output: {output}

# The level that each Schema sets on its subject. Unset: the registry keeps its levels, and `check` assumes BACKWARD.
{level}{global_level}

# When a level is no longer declared, as after a git revert, `apply` resets it unless that would loosen it.
resetRemovedSettings: true

# The git tags of releases. If a registry has missed one, `apply` first registers its texts, for the producers that use it.
{releases}

# The formats that are registered normalized. Their producers need normalize.schemas=true.
{normalize}

# Writes shared Avro types into each text. With references, Go and Node readers return wrong values after such a type changes.
{avro_types}

# The namespace and the registry resource of the generated Schemas. Without registryRef, that is the namespace's SchemaRegistry named default.
# namespace: kafka
# registryRef: {{kind: ClusterSchemaRegistry, name: main}}

# A file's subject is its path below the include directory, or its stem if that ends in -value or -key.
# A template with {{path}}, {{stem}} or {{record}} changes that for all files.
# Without this key, `apply` refuses a new file whose subject would only be its path.
subject: "{{default}}"

# Settings for some files; for each setting, the first match wins. When you move a file, update its path here.
# A second rule with the same files adds a second subject.
# {review}
{rules}

# What `check --render` renders and judges separately. Whatever Flux and Argo CD objects apply is added.
# Unset: every kustomize overlay and Helm chart with these kinds.
{environments}

# If a commit changes a schema together with its producer: let its git revert pass.
{beside_application}readyWhen: Registered

# If a producer has registered the subject before: also accept a file that only adds to its latest version.
{beside_application}adoption: IfAdditive

# If other clients keep registering versions: leave unedited files alone. With adoption: Update, edits follow those versions.
# driftPolicy: Ignore

# Each entry permits one incompatible change. `check --verbose` prints the line to add.
# overrides:
#   - {{subject: orders-value, fingerprint: "...", replacesFingerprint: "...", reason: "no consumer reads it yet"}}

# Advice that you have considered.
{acknowledge}acknowledge:
#   - {{subject: orders-value, code: RenameWithoutAlias, reason: "the old field was never filled"}}
{acknowledged}"#
    )
}
