//! Finds out whether our resources in a chart depend on a value that only the cluster knows.

use std::collections::HashMap;
use std::sync::LazyLock;

use regex::Regex;

use crate::repository::formats::source::extension;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;

/// The fields of our resources that have no effect on a verdict. A name has the same placeholder in both revisions.
pub const IRRELEVANT_TO_VERDICTS: &[&str] = &["metadata:", "urls:", "auth:", "tls:", "backup:", "pods:"];

/// The fields that have no effect on what `apply` writes.
pub const IRRELEVANT_TO_WRITES: &[&str] =
    &["labels:", "annotations:", "namespace:", "urls:", "auth:", "tls:", "backup:", "pods:"];

/// The first unknown value that the templates of our resources use outside the `irrelevant` fields.
pub fn first_used<'a>(
    environment: &'a Environment,
    inputs: &RenderInputs,
    files: &CachedTree<'_>,
    irrelevant: &[&str],
) -> Option<&'a String> {
    let unknown = &environment.deployer.as_ref()?.unknown_values;
    let is_packaged = inputs.with_our_resources.iter().any(|file| extension(file) == "tgz");
    if unknown.is_empty() || is_packaged {
        return unknown.first();
    }

    let own: String =
        inputs.with_our_resources.iter().map(|file| without_fields(&files.text(file), irrelevant)).collect();
    let all: Vec<_> = inputs.files.iter().map(|file| files.text(file)).collect();
    let mut text = with_included_templates(own, all.iter().map(|text| &**text));
    // `tpl` evaluates a value or a file as a template.
    if text.contains("tpl ") {
        let others = inputs.files.iter().filter(|file| !file.iter().any(|name| name == "templates"));
        text.extend(others.map(|file| files.text(file).to_string()));
    }

    let own_templates = environment.root().join("templates");
    let has_subchart = inputs.with_our_resources.iter().any(|file| !file.starts_with(&own_templates));
    unknown.iter().find(|value| uses(&text, value) || (has_subchart && uses(&text, &in_subchart(value))))
}

/// Removes these keys, with the lines that are indented below them.
fn without_fields(template: &str, keys: &[&str]) -> String {
    let mut kept = String::new();
    let mut removed_indent = None;
    for line in template.split_inclusive('\n') {
        let content = line.trim_start();
        let indent = line.len() - content.len();
        if removed_indent.is_some_and(|outer| indent > outer) {
            continue;
        }
        removed_indent = keys.iter().any(|key| content.starts_with(key)).then_some(indent);
        if removed_indent.is_none() {
            kept.push_str(line);
        }
    }
    kept
}

/// Appends the named templates that a text includes, directly or through others.
fn with_included_templates<'a>(mut text: String, chart: impl Iterator<Item = &'a str>) -> String {
    let definitions = chart.flat_map(|file| file.split("define \"").skip(1));
    let mut unused: HashMap<_, _> = definitions.filter_map(|definition| definition.split_once('"')).collect();
    while let Some(name) = unused.keys().copied().find(|name| text.contains(&format!("\"{name}\""))) {
        text.extend(unused.remove(name));
    }
    text
}

/// Whether a template reads a value, a part of it, or something that contains it.
fn uses(template: &str, value: &str) -> bool {
    static REFERENCE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\.(Values|Release)(\.\w+)*").ok());
    let mut references = REFERENCE.iter().flat_map(|pattern| pattern.find_iter(template));
    references.any(|found| found.as_str().split('.').zip(value.split(['.', '['])).all(|(one, other)| one == other))
}

/// A subchart sees `.Values.orders.level` as `.Values.level`.
fn in_subchart(value: &str) -> String {
    match value.strip_prefix(".Values.").and_then(|path| path.split_once('.')) {
        Some((_subchart, rest)) => format!(".Values.{rest}"),
        None => value.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::itself("{{ if eq .Values.cluster.stage \"prod\" }}", true)]
    #[case::its_parent("{{ with $.Values.cluster }}", true)]
    #[case::a_sibling("{{ .Values.cluster.stages }}", false)]
    #[case::included("spec: {{ include \"outer\" . }}", true)]
    #[case::only_in_a_label("metadata:\n  labels: {{ include \"outer\" . }}\nspec: {}", false)]
    fn template_depends_on_the_value(#[case] template: &str, #[case] expected: bool) {
        let helpers = r#"{{ define "outer" }}{{ include "inner" . }}{{ define "inner" }}{{ .Values.cluster.stage }}"#;
        let text = with_included_templates(without_fields(template, IRRELEVANT_TO_VERDICTS), [helpers].into_iter());
        assert_eq!(uses(&text, ".Values.cluster.stage"), expected);
    }
}
