//! Reads Helm values of which some are unknown. No IO.

use serde_json::Value;

use super::unknown;
use crate::repository::deployers::context::scalar_text;
use crate::repository::formats::document::parse_values_leniently;
use crate::repository::formats::variables::UNKNOWN_WORD;

/// None unless the text is a mapping.
pub fn parse(text: &str) -> Option<Value> {
    parse_values_leniently(text).ok()?.pop().filter(Value::is_object)
}

pub fn with_marks_for_secrets(values: Value) -> Value {
    match values {
        Value::Object(members) => {
            members.into_iter().map(|(key, value)| (key, with_marks_for_secrets(value))).collect()
        }
        Value::Array(items) => items.into_iter().map(with_marks_for_secrets).collect(),
        Value::String(text) if text.starts_with("ENC[") => unknown::mark("secret").into(),
        other => other,
    }
}

/// Adds the path of each unknown value to `found`, and removes those that keep their default.
pub fn note_unknown(values: &mut Value, path: &str, defaults: &Value, found: &mut Vec<String>) {
    let Value::Object(members) = values else {
        found.extend(unknown::is_in(&scalar_text(values)).then(|| path.to_owned()));
        return;
    };
    members.retain(|key, value| {
        found.extend(unknown::is_in(key).then(|| path.to_owned()));
        note_unknown(value, &format!("{path}.{key}"), &defaults[key], found);
        !value.as_str().is_some_and(|text| keeps_default(text, &defaults[key]))
    });
}

/// A chart's default has the right type, so it stands in for an unknown value better than a mark does.
pub fn keeps_default(value: &str, default: &Value) -> bool {
    unknown::is_in(value) && !default.is_null() && default != ""
}

/// The braces of a mark could make a chart's output invalid YAML.
pub fn with_words_for_marks(text: &str) -> String {
    unknown::replace(text, |_| UNKNOWN_WORD.to_owned())
}

/// Splits YAML before each key that is not indented.
pub fn top_level_sections(text: &str) -> Vec<String> {
    let mut sections: Vec<String> = Vec::new();
    for line in text.split_inclusive('\n').filter(|line| !line.trim().is_empty() && !line.starts_with('#')) {
        match sections.last_mut() {
            Some(section) if line.starts_with([' ', '-']) => section.push_str(line),
            _ => sections.push(line.to_owned()),
        }
    }
    sections
}

/// The value that a section sets. Without a plain key, that may be any.
pub fn path_of_section(section: &str) -> String {
    let is_plain = |key: &str| key.chars().all(|letter| letter.is_alphanumeric() || "_-".contains(letter));
    match section.split_once(':') {
        Some((key, _)) if is_plain(key) => format!(".Values.{key}"),
        _ => ".Values".to_owned(),
    }
}
