//! Comparison keys for JSON values: strings that are equal exactly when the registry's Java values are.

use std::borrow::Cow;
use std::fmt::Write;

use super::number::Number;
use super::value::{Object, Value};

/// The comparison key of `null`.
pub const NULL: &str = "n";

/// Returns the comparison key of a value. `number` parses numbers as the loader does.
pub fn key(value: &Value, number: fn(&str) -> Number) -> Box<str> {
    let mut text = String::new();
    write_value(&mut text, value, number);
    text.into()
}

/// Returns the keywords that the loader did not use, each with the comparison key of its value.
pub fn rest<'v>(object: &'v Object<'v>, is_used: impl Fn(&str) -> bool) -> Box<[(Box<str>, Box<str>)]> {
    let mut rest: Vec<(&str, &Value)> = object.iter().filter(|(name, _)| !is_used(name)).collect();
    rest.sort_unstable_by_key(|(name, _)| *name);
    rest.into_iter().map(|(name, value)| (name.into(), key(value, Number::plain))).collect()
}

fn write_value(text: &mut String, value: &Value, number: fn(&str) -> Number) {
    match value {
        Value::Null => text.push_str(NULL),
        Value::Bool(is) => text.push(if *is { 't' } else { 'f' }),
        Value::Number(written) => text.push_str(&number(written).key()),
        Value::String(string) => write_text(text, string),
        Value::Array(items) => {
            text.push('[');
            for item in items {
                write_value(text, item, number);
                text.push(',');
            }
            text.push(']');
        }
        Value::Object(object) => {
            let mut members: Vec<(&str, &Value)> = object.iter().collect();
            members.sort_unstable_by_key(|(name, _)| *name);
            text.push('{');
            for (name, member) in members {
                write_text(text, name);
                write_value(text, member, number);
                text.push(',');
            }
            text.push('}');
        }
    }
}

/// Appends a string with its length as a prefix, so that concatenation is unambiguous.
fn write_text(text: &mut String, string: &str) {
    // Writing to a String cannot fail.
    let _ = write!(text, "s{}:", string.len());
    text.push_str(string);
}

/// Renders the value behind a comparison key: a string without quotes, and lists and objects as JSON.
pub fn shown(key: &str) -> String {
    match key.strip_prefix('s') {
        Some(text) => text.split_once(':').map_or(text, |(_, text)| text).to_owned(),
        None => json_text(key),
    }
}

/// Renders the value behind a comparison key as JSON.
pub fn json_text(key: &str) -> String {
    let mut json = String::new();
    write_json(&mut json, key);
    json
}

/// Writes the first value in a comparison key as JSON, and returns the rest of the key.
fn write_json<'k>(json: &mut String, key: &'k str) -> &'k str {
    let (kind, rest) = key.split_at_checked(1).unwrap_or((key, ""));
    let word = match kind {
        NULL => "null",
        "t" => "true",
        "f" => "false",
        "s" => return write_quoted(json, rest),
        "[" => return write_members(json, rest, ("[", "]"), write_json),
        "{" => return write_members(json, rest, ("{", "}"), write_member),
        _ => return write_number(json, key),
    };
    json.push_str(word);
    rest
}

fn write_members<'k>(
    json: &mut String,
    mut key: &'k str,
    (open, close): (&str, &str),
    write: fn(&mut String, &'k str) -> &'k str,
) -> &'k str {
    json.push_str(open);
    let mut separator = "";
    while !key.is_empty() {
        if let Some(rest) = key.strip_prefix(close) {
            key = rest;
            break;
        }
        json.push_str(separator);
        separator = ", ";
        let rest = write(json, key);
        key = rest.strip_prefix(',').unwrap_or(rest);
    }
    json.push_str(close);
    key
}

fn write_member<'k>(json: &mut String, key: &'k str) -> &'k str {
    let value = write_json(json, key);
    json.push_str(": ");
    write_json(json, value)
}

fn write_quoted<'k>(json: &mut String, key: &'k str) -> &'k str {
    let (length, rest) = key.split_once(':').unwrap_or(("", key));
    let (text, rest) = length.parse().ok().and_then(|length| rest.split_at_checked(length)).unwrap_or((rest, ""));
    json.push_str(&serde_json::Value::from(text).to_string());
    rest
}

/// Writes the number at the start of a key, and returns the rest. Skips its class prefix: one letter, plus a digit for
/// integers.
fn write_number<'k>(json: &mut String, key: &'k str) -> &'k str {
    let (number, rest) = key.split_at(key.find(',').unwrap_or(key.len()));
    let class = if number.starts_with('i') { 2 } else { 1 };
    json.push_str(number.get(class..).unwrap_or(number));
    rest
}

/// Normalizes a comparison key so that the numbers 1 and 1.0 are equal, as they are in validation. Nested numbers are
/// unchanged.
pub fn by_value(key: &str) -> Cow<'_, str> {
    if key.starts_with(['i', 'd']) { Number::plain(&shown(key)).key().into() } else { key.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_json_values_have_the_same_comparison_key() {
        let key = |text: &str| key(&Value::parse(text).unwrap(), Number::jackson);
        assert_eq!(key(r#"{"a": [1, null], "b": "x"}"#), key(r#"{"b": "\u0078", "a": [1,null]}"#));
        assert_ne!(key("1"), key("1.0"));
        assert_eq!(by_value(&key("1")), by_value(&key("1.00")));
        assert_ne!(key("1"), key("\"1\""));
        assert_ne!(key("[1]"), key("[[1]]"));
    }

    #[test]
    fn comparison_key_is_displayed_as_the_original_value() {
        let shown = |text| shown(&key(&Value::parse(text).unwrap(), Number::jackson));
        for text in
            ["null", "true", "-12", "1.5", "[]", r#"[[1, "a"], {}, 2.5]"#, r#"{"a,b": "\"é]", "b": {"c": null}}"#]
        {
            assert_eq!(shown(text), text);
        }
        assert_eq!(shown(r#""a:b""#), "a:b");
    }
}
