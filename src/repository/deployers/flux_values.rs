//! Merges a HelmRelease's `valuesFrom` and `values` in the order of helm-controller's code.

use serde_json::Value;

use super::context::{DeployerContext, items, scalar_text};
use crate::repository::formats::document::parse_values_leniently;
use crate::repository::renderers::definition::Settings;

/// An entry of `valuesFrom`, with the text that it refers to.
struct ValuesSource<'a> {
    text: String,
    target_path: Option<&'a str>,
    is_literal: bool,
}

/// Adds the values to `settings`. Returns the ConfigMaps and Secrets that the repository does not have.
pub fn add_values(spec: &Value, context: &DeployerContext<'_>, settings: &mut Settings) -> Vec<String> {
    let mut sources = Vec::new();
    let mut missing = Vec::new();
    for reference in items(&spec["valuesFrom"]) {
        let key = reference["valuesKey"].as_str().unwrap_or("values.yaml");
        let target_path = reference["targetPath"].as_str();
        match context.data_of(reference).into_iter().flatten().find(|(name, _)| name == key) {
            Some((_, text)) => {
                sources.push(ValuesSource { text, target_path, is_literal: reference["literal"] == true })
            }
            None => missing.push(format!("{} {}", scalar_text(&reference["kind"]), reference["name"])),
        }
    }

    let inline = &spec["values"];
    for (position, source) in sources.iter().enumerate() {
        match source.target_path {
            None => settings.values.push(source.text.clone()),
            Some(path) if is_overwritten(path, &sources[..position], &sources[position + 1..], inline) => {}
            Some(path) => settings.parameters.push(source.flag_for(path)),
        }
    }
    settings.values.extend(inline.is_object().then(|| inline.to_string()));
    missing
}

/// Whether another value replaces the one at a `targetPath`.
fn is_overwritten(path: &str, earlier: &[ValuesSource<'_>], later: &[ValuesSource<'_>], inline: &Value) -> bool {
    if !has_path(inline, path) {
        return later.iter().any(|source| source.has_path(path));
    }
    // The inline values are merged last. But if no earlier source has the enclosing map, the controller writes the
    // target into the inline map itself.
    let Some((parent, _)) = path.rsplit_once('.') else { return true };
    earlier.iter().any(|source| source.target_path.is_some() || source.has_path(parent))
}

fn has_path(values: &Value, path: &str) -> bool {
    path.split('.').try_fold(values, |parent, key| parent.get(key)).is_some()
}

impl ValuesSource<'_> {
    /// Whether it is a values document that sets this path. Helm reports an invalid one.
    fn has_path(&self, path: &str) -> bool {
        self.target_path.is_none()
            && parse_values_leniently(&self.text).is_ok_and(|all| all.iter().any(|values| has_path(values, path)))
    }

    /// Flux reads the text like Helm's `--set`, and a quoted or literal one like `--set-string`.
    fn flag_for(&self, path: &str) -> String {
        let text = &self.text;
        if self.is_literal {
            let escaped = text.replace('\\', r"\\").replace(',', r"\,").replace('{', r"\{");
            return format!("--set-string={path}={escaped}");
        }
        match ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote)) {
            Some(quoted) => format!("--set-string={path}={quoted}"),
            None => format!("--set={path}={text}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[rstest::rstest]
    #[case::alone("a", "", "", json!({}), false)]
    #[case::later_source("a", "", "a: 1", json!({}), true)]
    #[case::inline_at_the_top("a", "", "", json!({"a": 1}), true)]
    #[case::inline_in_a_map("a.b", "", "", json!({"a": {"b": 1}}), false)]
    #[case::inline_in_a_merged_map("a.b", "a: {c: 1}", "", json!({"a": {"b": 1}}), true)]
    fn target_path_is_overwritten(
        #[case] path: &str,
        #[case] earlier: &str,
        #[case] later: &str,
        #[case] inline: Value,
        #[case] expected: bool,
    ) {
        let source = |text: &str| [ValuesSource { text: text.to_owned(), target_path: None, is_literal: false }];
        assert_eq!(is_overwritten(path, &source(earlier), &source(later), &inline), expected);
    }
}
