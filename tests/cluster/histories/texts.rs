//! Schema texts whose compatibility is known by construction.
//!
//! A text has one field whose type decides compatibility, and one optional field whose name identifies the text.

use std::fmt;

use serde_json::json;

use super::subjects::{Format, Subject};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FieldType {
    Narrow,
    Wide,
    String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Text {
    /// Unique within a history.
    pub edit: usize,
    pub field_type: FieldType,
}

impl FieldType {
    pub const ALL: [FieldType; 3] = [FieldType::Narrow, FieldType::Wide, FieldType::String];

    pub fn can_read(self, writer: FieldType, format: Format) -> bool {
        match (self, writer) {
            (FieldType::Wide, FieldType::Narrow) => true,
            // Both are varints.
            (FieldType::Narrow, FieldType::Wide) => format == Format::Protobuf,
            _ => self == writer,
        }
    }
}

impl Text {
    /// Recognises a text in any spelling that a registry gives it.
    pub fn find(text: &str) -> Option<Text> {
        let mut parts = text.split_once("edit_")?.1.split('_');
        let (edit, name) = (parts.next()?.parse().ok()?, parts.next()?);
        let field_type = FieldType::ALL.into_iter().find(|it| format!("{it:?}").eq_ignore_ascii_case(name))?;
        Some(Text { edit, field_type })
    }

    pub fn render(self, subject: Subject) -> String {
        let (marker, uses_shared) = (self.to_string(), subject.referent().is_some());
        let (name, shared) = (if uses_shared { "User" } else { "Shared" }, reference_name(subject.format));
        let pick = |names: [&'static str; 3]| names[self.field_type as usize];
        match subject.format {
            Format::Avro => {
                let mut fields = vec![
                    json!({"name": "value", "type": pick(["int", "long", "string"])}),
                    json!({"name": marker, "type": "int", "default": 0}),
                ];
                fields.extend(uses_shared.then(|| json!({"name": "shared", "type": shared})));
                json!({"type": "record", "name": name, "fields": fields}).to_string()
            }
            Format::Json => {
                // An open content model can gain and lose a property that accepts anything.
                let mut properties = json!({"value": {"type": pick(["integer", "number", "string"])}, marker: {}});
                if uses_shared {
                    properties["shared"] = json!({"$ref": shared});
                }
                json!({"type": "object", "properties": properties}).to_string()
            }
            Format::Protobuf => {
                let (import, field) = match uses_shared {
                    true => (format!("import {shared:?};"), "Shared shared = 2;"),
                    false => Default::default(),
                };
                // Above the range that Protobuf reserves.
                let (value, number) = (pick(["int32", "int64", "string"]), 20_000 + self.edit);
                let fields = format!("{value} value = 1; {field} int32 {marker} = {number};");
                format!(r#"syntax = "proto3"; {import} message {name} {{ {fields} }}"#)
            }
        }
    }
}

/// The name of the identifying field.
impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("edit_{}_{:?}_x", self.edit, self.field_type).to_lowercase())
    }
}

pub fn reference_name(format: Format) -> &'static str {
    match format {
        Format::Avro => "Shared",
        Format::Json => "shared.json",
        Format::Protobuf => "shared.proto",
    }
}

pub fn schema_type(format: Format) -> String {
    format!("{format:?}").to_uppercase()
}
