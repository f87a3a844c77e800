//! Schema texts whose compatibility is known by construction.
//!
//! A text has one field whose type decides compatibility, optional fields that only consumers depend on, and a marker that
//! identifies it. The marker is not a field's name, because a change that removes a field waits for consumers.

use std::fmt;

use serde_json::{Value, json};

use super::subjects::{Format, Subject};

/// Every level allows adding and removing these fields.
pub const OPTIONAL: [&str; 2] = ["note", "coupon"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FieldType {
    Narrow,
    Wide,
    String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Text {
    /// The number of the edit that produced this text. Unique within a history.
    pub edit: usize,
    pub field_type: FieldType,
    /// Which of the [`OPTIONAL`] fields it has.
    pub optional: [bool; 2],
}

/// The fields that a text writes, or that a consumer reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fields {
    /// None if a consumer does not read the field that decides compatibility.
    pub field_type: Option<FieldType>,
    pub optional: [bool; 2],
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
        let (edit, rest) = text.split_once("edit_")?.1.split_once('_')?;
        let Fields { field_type, optional } = Fields::parse(rest)?;
        Some(Text { edit: edit.parse().ok()?, field_type: field_type?, optional })
    }

    pub fn fields(self) -> Fields {
        Fields { field_type: Some(self.field_type), optional: self.optional }
    }

    pub fn render(self, subject: Subject) -> String {
        self.fields().render(subject, &self.to_string(), subject.referent().is_some())
    }
}

impl Fields {
    /// Recognises a consumer's text.
    pub fn find(text: &str) -> Option<Fields> {
        Fields::parse(text.split_once("reads_")?.1)
    }

    /// A consumer's text. It leaves out the shared type.
    pub fn render_reader(self, subject: Subject) -> String {
        self.render(subject, &format!("reads_{self}"), false)
    }

    fn parse(marker: &str) -> Option<Fields> {
        let words: Vec<_> = marker.split_once("_x")?.0.split('_').collect();
        let field_type = FieldType::ALL.into_iter().find(|it| format!("{it:?}").eq_ignore_ascii_case(words[0]));
        Some(Fields { field_type, optional: OPTIONAL.map(|name| words.contains(&name)) })
    }

    fn optional_names(self) -> impl Iterator<Item = &'static str> {
        OPTIONAL.into_iter().zip(self.optional).filter_map(|(name, is_present)| is_present.then_some(name))
    }

    fn render(self, subject: Subject, marker: &str, uses_shared: bool) -> String {
        let name = if subject.referent().is_some() { "User" } else { "Shared" };
        let shared = reference_name(subject.format);
        let pick = |names: [&'static str; 3]| self.field_type.map(|it| names[it as usize]);
        match subject.format {
            Format::Avro => {
                let mut fields = vec![json!({"name": "revision", "type": "string", "default": marker})];
                fields.extend(pick(["int", "long", "string"]).map(|it| json!({"name": "value", "type": it})));
                fields.extend(self.optional_names().map(|it| json!({"name": it, "type": "int", "default": 0})));
                fields.extend(uses_shared.then(|| json!({"name": "shared", "type": shared})));
                json!({"type": "record", "name": name, "fields": fields}).to_string()
            }
            Format::Json => {
                // An open content model can gain and lose a property that accepts anything.
                let optional = self.optional_names().map(|it| (it, json!({})));
                let value = pick(["integer", "number", "string"]).map(|it| ("value", json!({"type": it})));
                let shared = uses_shared.then(|| ("shared", json!({"$ref": shared})));
                let properties: Value = optional.chain(value).chain(shared).collect();
                json!({"type": "object", "title": marker, "properties": properties}).to_string()
            }
            Format::Protobuf => {
                let (import, field) = match uses_shared {
                    true => (format!("import {shared:?};"), "Shared shared = 2;"),
                    false => Default::default(),
                };
                let value = pick(["int32", "int64", "string"]).map(|it| format!("{it} value = 1;")).unwrap_or_default();
                let numbered =
                    OPTIONAL.into_iter().zip(3..).filter(|it| self.optional_names().any(|name| name == it.0));
                let optional: String = numbered.map(|(name, number)| format!("int32 {name} = {number}; ")).collect();
                let option = format!("option java_outer_classname = {marker:?};");
                format!(r#"syntax = "proto3"; {import} {option} message {name} {{ {value} {field} {optional}}}"#)
            }
        }
    }
}

/// Prints the marker that identifies the text.
impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "edit_{}_{}", self.edit, self.fields())
    }
}

/// The end of a marker, such as `wide_note_x`.
impl fmt::Display for Fields {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let field_type = self.field_type.map_or("none".to_owned(), |it| format!("{it:?}").to_lowercase());
        write!(f, "{field_type}_{}x", self.optional_names().map(|name| format!("{name}_")).collect::<String>())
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
