//! The schema texts. Each has a unique number in a field's name, and all texts of a subject are compatible.

use serde_json::{Value, json};

const FIELD_PREFIX: &str = "text";

/// The Avro record `name`, optionally with a field of the record `referenced`.
pub fn text(name: &str, number: u32, referenced: Option<&str>) -> String {
    let mut fields = vec![json!({"name": format!("{FIELD_PREFIX}{number}"), "type": "int", "default": 0})];
    fields.extend(referenced.map(|record| json!({"name": "part", "type": ["null", record], "default": null})));
    json!({"type": "record", "name": name, "fields": fields}).to_string()
}

/// None for a text that the history did not write, such as a restore's placeholder.
pub fn number_of(text: &str) -> Option<u32> {
    let schema: Value = text.parse().ok()?;
    schema["fields"][0]["name"].as_str()?.strip_prefix(FIELD_PREFIX)?.parse().ok()
}
