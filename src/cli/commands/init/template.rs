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

const IDS_INSTEAD_OF_LOOKUPS: &str =
    r#"{subject: "*", code: NotFindable, path: lookup, reason: "Go and Node producers are given their ids"}"#;

/// A key with its items. None if there are none.
fn yaml_list(key: &str, items: impl Iterator<Item = String>) -> Option<String> {
    let items: String = items.map(|item| format!("\n  - {item}")).collect();
    (!items.is_empty()).then(|| format!("{key}:{items}"))
}

fn environment_as_yaml(environment: &Environment, directory: &Path) -> String {
    let path = |path: &Path| quoted(&relative_path_text(path, directory));
    let key = if environment.chart.is_some() { "chart" } else { "kustomize" };
    let values: Vec<_> = environment.values.iter().map(|file| path(file)).collect();
    let values = if values.is_empty() { String::new() } else { format!(", values: [{}]", values.join(", ")) };
    format!("{{name: {}, {key}: {}{values}}}", quoted(&environment.name), path(environment.root()))
}

fn rules(layout: &Layout) -> impl Iterator<Item = String> {
    let subjects = layout.subjects.iter().map(|SubjectRule { path, subject, level, references, .. }| {
        let level = level.map(|level| format!(", compatibility: {level}")).unwrap_or_default();
        let references: Vec<_> = (references.iter())
            .map(|reference| format!("{{name: {}, subject: {}}}", quoted(&reference.name), quoted(&reference.subject)))
            .collect();
        let references =
            if references.is_empty() { String::new() } else { format!(", references: [{}]", references.join(", ")) };
        format!("{{files: {}, subject: {}{level}{references}}}", quoted(path), quoted(subject))
    });
    subjects
        .chain(layout.formats.iter().map(|(glob, format)| format!("{{files: {}, schemaType: {format}}}", quoted(glob))))
}

/// Writes the keys that the repository needs, each below a comment.
pub fn render_project_file(layout: &Layout, releases: Option<&str>, directory: &Path) -> String {
    let always = |line: &str| Some(line.to_owned());
    let include = yaml_list("include", layout.roots.iter().map(|root| quoted(&root.path)));
    let environments = layout.environments.iter().map(|environment| environment_as_yaml(environment, directory));
    let global_level = layout.adoption.as_ref().and_then(Adoption::global_level);
    let needs_no_lookups = layout.is_new && layout.recipe.needs_no_lookups();
    let about_rules = match layout.adoption {
        Some(_) => "These subjects and levels were found in the registry. When you move a file, update its path here.",
        None => "Serializers look for the subject TOPIC-value. When you move a file, update its path here.",
    };
    let keys = [
        (
            "The directories with schema files. Imports are relative to them.",
            include.or(always("# include: [schemas]")),
        ),
        ("Files to skip.", yaml_list("exclude", layout.exclude.iter().map(|glob| quoted(glob)))),
        ("Where `generate` writes the Schemas.", always(&format!("output: {}", layout.output))),
        (
            "For a shared registry. Unset: the namespace's SchemaRegistry named default.",
            always("# registryRef: {kind: ClusterSchemaRegistry, name: main}"),
        ),
        (about_rules, yaml_list("rules", rules(layout))),
        (
            "The level that each Schema sets on its subject.",
            layout.level.map(|level| format!("compatibility: {level}")),
        ),
        (
            "Lets Confluent accept new optional properties in an open JSON Schema.",
            always("# compatibilityPolicy: LENIENT").filter(|_| layout.recipe.has_open_models()),
        ),
        (
            "The registry's global level. `check` assumes it, and `apply --global` sets it.",
            global_level.map(|level| format!("globalCompatibility: {level}")),
        ),
        (
            "`apply` first registers the texts of these git tags, for the producers that use them.",
            releases.map(|pattern| format!("releases: {}", quoted(pattern))),
        ),
        (
            "These formats are registered in a standard form, which producers without an id must ask for too.",
            layout.recipe.normalize_line(),
        ),
        (
            "The build or the registry references shared types. Go and Node readers can misread those; see \"Shared types\" in the manual.",
            layout.recipe.references_avro_types().then(|| "avroTypes: References".to_owned()),
        ),
        (
            "What `check --render` judges separately, besides what Flux and Argo CD apply.",
            yaml_list("environments", environments),
        ),
        (
            "Advice that you have considered.",
            yaml_list("acknowledge", needs_no_lookups.then(|| IDS_INSTEAD_OF_LOOKUPS.to_owned()).into_iter()),
        ),
    ];
    let sections = keys.into_iter().filter_map(|(comment, lines)| Some(format!("\n# {comment}\n{}\n", lines?)));
    let header = "# Settings for schema-registrar. Paths are relative to this file. The manual's page \"registrar.yaml\" has all keys.\n";
    sections.fold(header.to_owned(), |text, section| text + &section)
}
