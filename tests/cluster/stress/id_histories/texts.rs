//! The schema texts. Each has a unique number, and all texts of a subject are compatible.

use serde_json::{Value, json};

const NUMBER_PREFIX: &str = "text";

/// The format of a subject's texts, and what the registry makes of them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Spelling {
    Avro,
    /// The registry drops an attribute.
    AvroWithDroppedDoc,
    /// It is normalized, so the registry writes an imported name in full.
    Protobuf,
}

impl Spelling {
    pub fn schema_type(self) -> &'static str {
        if self == Spelling::Protobuf { "PROTOBUF" } else { "AVRO" }
    }

    /// The name by which a text refers to the subject `referenced`.
    pub fn reference_name(self, referenced: &str) -> String {
        if self == Spelling::Protobuf { format!("{referenced}.proto") } else { referenced.to_owned() }
    }

    /// The record or message `name`, optionally with a field of the type `referenced`.
    pub fn text(self, name: &str, number: u32, referenced: Option<&str>) -> String {
        let numbered = format!("{NUMBER_PREFIX}{number}");
        let first_type = match self {
            Spelling::Avro => json!("int"),
            Spelling::AvroWithDroppedDoc => json!({"type": "int", "doc": "dropped"}),
            Spelling::Protobuf => {
                let import = referenced.map(|file| format!("import \"{file}.proto\";")).unwrap_or_default();
                let part = referenced.map(|package| format!("{package}.M part = 2;")).unwrap_or_default();
                let option = format!("option go_package = \"{numbered}\";");
                return format!(
                    "syntax = \"proto3\"; package {name}; {import} {option} message M {{ int32 id = 1; {part} }}"
                );
            }
        };
        let mut fields = vec![json!({"name": numbered, "type": first_type, "default": 0})];
        fields.extend(referenced.map(|record| json!({"name": "part", "type": ["null", record], "default": null})));
        json!({"type": "record", "name": name, "fields": fields}).to_string()
    }
}

/// None for a text that the history did not write, such as a restore's placeholder.
pub fn number_of(text: &str) -> Option<u32> {
    let numbered = match text.parse::<Value>() {
        Ok(schema) => schema["fields"][0]["name"].as_str()?.to_owned(),
        Err(_) => text.split_once("go_package")?.1.split('"').nth(1)?.to_owned(),
    };
    numbered.strip_prefix(NUMBER_PREFIX)?.parse().ok()
}
