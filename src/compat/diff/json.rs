//! Splits a JSON Schema into nested properties, `required` entries, enum values and other subschemas.

use serde_json::{Map, Value};

use super::Content;

/// Keywords that map names to subschemas.
const NAMED: [&str; 5] = ["properties", "patternProperties", "$defs", "definitions", "dependentSchemas"];

/// Subschemas with a longer path, in bytes, are not split further, because paths grow with depth.
const MAX_PATH_BYTES: usize = 500;

/// Adds the elements of a schema to `content`.
pub(crate) fn collect_elements(schema: Value, content: &mut Content) {
    add_subschema("", schema, content);
}

/// Adds a subschema and its children. `path` is empty for the root. Recursion is bounded by the JSON depth.
fn add_subschema(path: &str, schema: Value, content: &mut Content) {
    let definition = match schema {
        Value::Object(mut object) if path.len() <= MAX_PATH_BYTES => {
            for keyword in NAMED {
                if let Some(Value::Object(named)) = object.remove(keyword) {
                    add_named(path, keyword, named, content);
                }
            }
            add_list_entries(path, &mut object, content);
            add_unnamed(path, &mut object, content);
            Value::Object(object)
        }
        other => other,
    };
    let part = if path.is_empty() { "the root schema".to_owned() } else { path.to_owned() };
    content.add(part, definition.to_string());
}

fn add_named(path: &str, keyword: &str, named: Map<String, Value>, content: &mut Content) {
    let word = match keyword {
        "properties" => "property",
        "patternProperties" => "pattern",
        _ => "definition",
    };
    for (name, schema) in named {
        add_subschema(&format!("{word} \"{name}\"{}", parent_suffix(path)), schema, content);
    }
}

/// Adds each entry of `required` and `enum` separately, because their order is irrelevant.
fn add_list_entries(path: &str, object: &mut Map<String, Value>, content: &mut Content) {
    for (keyword, word) in [("required", "the requirement for property"), ("enum", "value")] {
        if !object.get(keyword).is_some_and(Value::is_array) {
            continue;
        }
        if let Some(Value::Array(all)) = object.remove(keyword) {
            for one in all {
                let one = one.as_str().map_or_else(|| one.to_string(), str::to_owned);
                content.add(format_args!("{word} \"{one}\"{}", parent_suffix(path)), String::new());
            }
        }
    }
}

/// Adds unnamed subschemas, such as `items` and combinator branches.
fn add_unnamed(path: &str, object: &mut Map<String, Value>, content: &mut Content) {
    for keyword in ["items", "additionalProperties", "not", "contains"] {
        if object.get(keyword).is_some_and(Value::is_object)
            && let Some(inner) = object.remove(keyword)
        {
            add_subschema(&format!("{keyword}{}", parent_suffix(path)), inner, content);
        }
    }
    for keyword in ["allOf", "anyOf", "oneOf"] {
        if let Some(value) = object.get_mut(keyword)
            && let Value::Array(branches) = value
        {
            let count = branches.len();
            for (at, branch) in branches.drain(..).enumerate() {
                add_subschema(&format!("{keyword} branch {}{}", at + 1, parent_suffix(path)), branch, content);
            }
            *value = format!("{count} branch{}", if count == 1 { "" } else { "es" }).into();
        }
    }
}

fn parent_suffix(path: &str) -> String {
    if path.is_empty() { String::new() } else { format!(" of {path}") }
}
