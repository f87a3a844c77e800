//! Flux's variables, such as `${LEVEL:=FULL}`. No IO.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::Value;

/// The groups are the name, and what follows the name.
static VARIABLE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\$\{([A-Za-z_]\w*)([^{}\n]*)\}").ok());

/// Flux turns this into one dollar sign, wherever it is.
const ESCAPE: &str = "$$";

pub const PLACEHOLDER_PREFIX: &str = "var-";

/// Stands for a value that only Argo CD knows. It is the placeholder of `${ARGOCD}`.
pub const UNKNOWN_WORD: &str = "var-argocd";

/// The JSON pointers of the fields that hold a level.
const LEVELS: [&str; 2] = ["/spec/compatibility", "/spec/global/compatibility"];

/// Fields that hold users' own text, in which `${` needs no value.
const FREE_TEXT_KEYS: [&str; 7] = ["schema", "ruleSet", "properties", "annotations", "reason", "data", "stringData"];

/// Fields that identify something, so that they need a value even if it is unknown.
const NAME_KEYS: [&str; 8] = ["name", "namespace", "subject", "subjects", "topic", "key", "context", "clientId"];

/// The values of one Flux Kustomization.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Variables {
    pub values: BTreeMap<String, String>,
    /// Whether the repository has all its sources, so that any other variable is unset.
    pub is_complete: bool,
}

impl Variables {
    /// Fills in a YAML document. A variable without a known value stays as it is.
    pub fn substitute(&self, text: &str) -> String {
        text.split(ESCAPE).map(|part| self.fill(part)).collect::<Vec<_>>().join("$")
    }

    /// The first part of a text that Flux erases, rejects or shortens, although it is no known or escaped variable.
    pub fn damaged_part(&self, text: &str) -> Option<String> {
        for (position, part) in text.split(ESCAPE).enumerate() {
            if position > 0 && !part.starts_with('{') {
                return Some(ESCAPE.to_owned());
            }
            let filled = self.fill(part);
            if let Some(start) = filled.find("${") {
                return filled[start..].split_inclusive(['}', '"', ' ']).next().map(str::to_owned);
            }
        }
        None
    }

    fn fill(&self, text: &str) -> String {
        replace_variables(text, |found| self.value_of(&found[1], &found[2]).unwrap_or(&found[0]).to_owned())
    }

    fn value_of<'a>(&'a self, name: &str, operation: &'a str) -> Option<&'a str> {
        let value = self.values.get(name).map(String::as_str);
        if operation.is_empty() {
            return value;
        }
        let default = [":=", ":-", "="].iter().find_map(|operator| operation.strip_prefix(operator))?;
        match value {
            Some("") => Some(default),
            Some(value) => Some(value),
            None => self.is_complete.then_some(default),
        }
    }
}

fn replace_variables(text: &str, replacement: impl Fn(&Captures<'_>) -> String) -> String {
    VARIABLE.as_ref().map_or_else(|| text.to_owned(), |pattern| pattern.replace_all(text, replacement).into_owned())
}

/// A text in which each variable is replaced by a word that is valid in any name.
pub fn with_placeholders(text: &str) -> String {
    replace_variables(text, |found| {
        format!("{PLACEHOLDER_PREFIX}{}", found[1].to_lowercase().replace('_', "-").trim_end_matches('-'))
    })
}

/// Makes a resource valid although some variables have no value: a name gets a placeholder, and another field counts
/// as unset. Returns the JSON pointers of those fields.
pub fn remove_unfilled(resource: &mut Value) -> Vec<String> {
    let pointers = replace_in_field("", resource);
    // An entry of `spec.levels` needs a level. NONE without `loosen` has no effect.
    for pointer in pointers.iter().filter_map(|pointer| entry_of_level(pointer)) {
        if let Some(Value::Object(entry)) = resource.pointer_mut(pointer) {
            entry.insert("compatibility".to_owned(), "NONE".into());
            entry.remove("loosen");
        }
    }
    pointers
}

/// Whether a JSON pointer names a field that holds a level.
pub fn is_level(pointer: &str) -> bool {
    LEVELS.contains(&pointer) || entry_of_level(pointer).is_some()
}

/// For the pointer of a level in `spec.levels`, the pointer of its entry.
fn entry_of_level(pointer: &str) -> Option<&str> {
    pointer.strip_suffix("/compatibility").filter(|entry| entry.starts_with("/spec/levels/"))
}

/// Returns the pointers of the replaced fields, relative to `value`.
fn replace_in_field(key: &str, value: &mut Value) -> Vec<String> {
    let below = |step: &dyn std::fmt::Display, pointers: Vec<String>| -> Vec<_> {
        pointers.iter().map(|rest| format!("/{step}{rest}")).collect()
    };
    match value {
        _ if FREE_TEXT_KEYS.contains(&key) => Vec::new(),
        Value::Object(members) => {
            members.iter_mut().flat_map(|(key, member)| below(key, replace_in_field(key, member))).collect()
        }
        Value::Array(items) => {
            items.iter_mut().enumerate().flat_map(|(index, item)| below(&index, replace_in_field(key, item))).collect()
        }
        Value::String(text) if text.contains("${") || text.contains(UNKNOWN_WORD) => {
            *value = placeholder_value(key, &text.replace(UNKNOWN_WORD, "${ARGOCD}"));
            vec![String::new()]
        }
        _ => Vec::new(),
    }
}

fn placeholder_value(key: &str, text: &str) -> Value {
    let filled = with_placeholders(text);
    let is_only_variables = replace_variables(text, |_| String::new()).is_empty();
    match key {
        "url" | "urls" | "tokenUrl" if text.starts_with("${") => format!("https://{filled}").into(),
        // A port has to be a number.
        "url" | "urls" | "tokenUrl" => with_placeholders(&text.replace(":${", "-${")).into(),
        "compatibility" => Value::Null,
        _ if is_only_variables && !NAME_KEYS.contains(&key) && key != "value" => Value::Null,
        _ => filled.into(),
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::*;

    #[rstest]
    #[case::set("${A}-x", true, "1-x")]
    #[case::set_with_a_default("${A:=2}", true, "1")]
    #[case::empty("${EMPTY:-2}", true, "2")]
    #[case::unset_with_a_default("${B:=2}", true, "2")]
    #[case::may_be_set_elsewhere("${B:=2}", false, "${B:=2}")]
    #[case::unset("${B}", true, "${B}")]
    #[case::other_function("${A^^}", true, "${A^^}")]
    #[case::escaped("$${A}", true, "${A}")]
    #[case::escaped_without_braces("$$ $$$", true, "$ $$")]
    #[case::without_braces("$A $ref", true, "$A $ref")]
    fn only_known_values_are_filled_in(#[case] text: &str, #[case] is_complete: bool, #[case] expected: &str) {
        let values = [("A", "1"), ("EMPTY", "")].map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        assert_eq!(Variables { values, is_complete }.substitute(text), expected);
    }

    #[rstest]
    #[case::level(json!({"compatibility": "${L}"}), json!({"compatibility": null}), "/spec/compatibility")]
    #[case::subject(json!({"subject": "${MY_ENV}.a"}), json!({"subject": "var-my-env.a"}), "/spec/subject")]
    #[case::url(json!({"urls": ["${U}", "http://a:${P}"]}), json!({"urls": ["https://var-u", "http://a-var-p"]}), "/spec/urls/0 /spec/urls/1")]
    #[case::other_field(json!({"normalize": "${N}"}), json!({"normalize": null}), "/spec/normalize")]
    #[case::schema_text(json!({"schema": "${S}"}), json!({"schema": "${S}"}), "")]
    fn an_unfilled_field_is_unknown(#[case] spec: Value, #[case] expected: Value, #[case] pointers: &str) {
        let mut resource = json!({"spec": spec});
        assert_eq!((&*remove_unfilled(&mut resource).join(" "), &resource["spec"]), (pointers, &expected));
    }
}
