//! The canonical form, which decides whether two texts are the same schema.
//!
//! Avro and JSON Schema are compared as parsed values without key order, and Protobuf as parsed statements. A registry
//! may treat more texts as equal, so its lookup is used too.

pub(crate) mod avro;
pub(crate) mod json;
pub(crate) mod numbers;
pub(crate) mod protobuf;

use std::collections::BTreeSet;
use std::fmt::Write;

use serde_json::Value;
use sha2::{Digest, Sha256};

use super::subject::Subject;
use super::text::{TextError, reject_blank};
use crate::api::SchemaType;
use json::parse_json;

/// The version of the canonical form. A fingerprint with another number is recomputed from the stored schema.
const ALGORITHM: u32 = 2;

/// A schema without its formatting. Equal forms are the same schema.
#[derive(Clone, Debug, Eq)]
pub struct CanonicalForm {
    /// Protobuf only: replaces `text` in comparisons. Algorithm 1 did not have it.
    statements: Option<String>,
    schema_type: SchemaType,
    text: String,
    /// Name, qualified subject and version of each reference. Their order does not matter.
    references: BTreeSet<(String, String, i64)>,
    /// The declared data contract. Part of the fingerprint, but not of equality.
    contract: Option<String>,
}

/// The hash of a canonical form, as in status: `2:sha256:…`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fingerprint(String);

impl CanonicalForm {
    /// Canonicalizes a text. Does not validate it as a schema.
    pub fn read(schema_type: SchemaType, text: &str) -> Result<CanonicalForm, TextError> {
        let text = text.trim_start_matches('\u{feff}');
        reject_blank(text)?;
        let text = match schema_type {
            SchemaType::Avro => written(&avro::fold(parse_json(text, true)?)),
            SchemaType::Json => written(&parse_json(text, false)?),
            SchemaType::Protobuf => protobuf::tokens(text)?,
        };
        let statements = (schema_type == SchemaType::Protobuf).then(|| protobuf::canonical(&text)).flatten();
        Ok(CanonicalForm { schema_type, statements, text, references: BTreeSet::new(), contract: None })
    }

    /// The same text as a version of `subject` with these references: name, subject and version.
    pub(crate) fn with_references<'a>(
        self,
        subject: &Subject,
        references: impl IntoIterator<Item = (&'a str, &'a str, i64)>,
    ) -> CanonicalForm {
        let qualified = references.into_iter().map(|(name, to, version)| (name.into(), subject.qualify(to), version));
        CanonicalForm { references: qualified.collect(), ..self }
    }

    pub(crate) fn with_contract(self, contract: serde_json::Map<String, Value>) -> CanonicalForm {
        CanonicalForm { contract: (!contract.is_empty()).then(|| written(&contract.into())), ..self }
    }

    /// The same form without its references.
    pub(crate) fn without_references(&self) -> CanonicalForm {
        CanonicalForm { references: BTreeSet::new(), ..self.clone() }
    }

    /// Name, qualified subject and version of each reference.
    pub(crate) fn references(&self) -> &BTreeSet<(String, String, i64)> {
        &self.references
    }

    /// The format.
    pub fn schema_type(&self) -> SchemaType {
        self.schema_type
    }

    /// The text in this form, which reads as the same schema.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The text as JSON, where the format is written in it.
    pub fn json(&self) -> Option<Value> {
        if self.schema_type == SchemaType::Protobuf { None } else { parse_json(&self.text, false).ok() }
    }

    /// The fingerprint of this form.
    pub fn fingerprint(&self) -> Fingerprint {
        self.hashed(ALGORITHM, self.canonical(), &self.references)
    }

    /// The text that decides equality.
    pub(crate) fn canonical(&self) -> &str {
        self.statements.as_ref().unwrap_or(&self.text)
    }

    /// Whether a fingerprint from a status describes this form, by the current algorithm or by algorithm 1.
    pub(crate) fn has_fingerprint(&self, recorded: &str) -> bool {
        self.fingerprint().0 == recorded || self.hashed(1, &self.text, &BTreeSet::new()).0 == recorded
    }

    fn hashed(&self, algorithm: u32, text: &str, references: &BTreeSet<(String, String, i64)>) -> Fingerprint {
        let mut hash = Sha256::new();
        hash.update(self.schema_type.spelling());
        hash.update(b"\n");
        hash.update(text);
        for (name, subject, version) in references {
            hash.update(format!("\0{}:{name}{}:{subject}{version}", name.len(), subject.len()));
        }
        if let Some(contract) = &self.contract {
            hash.update(format!("\0contract{contract}"));
        }
        let mut written = format!("{algorithm}:sha256:");
        for byte in hash.finalize() {
            // Writing to a String cannot fail.
            let _ = write!(written, "{byte:02x}");
        }
        Fingerprint(written)
    }
}

impl PartialEq for CanonicalForm {
    fn eq(&self, other: &CanonicalForm) -> bool {
        self.schema_type == other.schema_type
            && self.canonical() == other.canonical()
            && self.references == other.references
    }
}

impl Fingerprint {
    /// Wraps a fingerprint from a status.
    pub fn from_status(written: &str) -> Fingerprint {
        Fingerprint(written.to_owned())
    }

    /// Whether the current algorithm produced it. Others cannot be compared.
    pub fn is_of_present_algorithm(&self) -> bool {
        self.0.split_once(':').is_some_and(|(algorithm, _)| algorithm == ALGORITHM.to_string())
    }

    /// The text for status.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The value with keys in order, whatever order the parser keeps.
fn written(value: &Value) -> String {
    let mut out = String::new();
    write_value(value, &mut out);
    out
}

fn write_value(value: &Value, out: &mut String) {
    match value {
        Value::Object(map) => {
            let mut entries: Vec<_> = map.iter().collect();
            entries.sort_by_key(|(key, _)| *key);
            write_list(out, ['{', '}'], entries, |(key, value), out| {
                let _ = write!(out, "{}:", Value::String(key.clone()));
                write_value(value, out);
            });
        }
        Value::Array(items) => write_list(out, ['[', ']'], items.iter().collect(), write_value),
        scalar => {
            let _ = write!(out, "{scalar}");
        }
    }
}

fn write_list<T>(
    out: &mut String,
    [open, close]: [char; 2],
    items: Vec<T>,
    mut write_item: impl FnMut(T, &mut String),
) {
    out.push(open);
    for (index, item) in items.into_iter().enumerate() {
        if index > 0 {
            out.push(',');
        }
        write_item(item, out);
    }
    out.push(close);
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    fn form(schema_type: SchemaType, text: &str) -> CanonicalForm {
        CanonicalForm::read(schema_type, text).unwrap()
    }

    #[rstest]
    #[case::layout(
        r#"{"type":"record","name":"A","fields":[]}"#,
        "{ \"name\": \"A\",\n \"type\": \"record\", \"fields\": [ ] }"
    )]
    #[case::comments(
        r#"{"type":"fixed","name":"A","size":1}"#,
        "/* why */ {\"type\":\"fixed\", // what\n \"name\":\"A\",\"size\":1}"
    )]
    #[case::wrapped_primitive(r#"{"type":"string"}"#, r#""string""#)]
    #[case::wrapped_field_type(
        r#"{"type":"record","name":"A","fields":[{"name":"b","type":{"type":"int"}}]}"#,
        r#"{"type":"record","name":"A","fields":[{"name":"b","type":"int"}]}"#
    )]
    #[case::namespace_in_the_name(
        r#"{"type":"record","name":"x.A","fields":[]}"#,
        r#"{"type":"record","namespace":"x","name":"A","fields":[]}"#
    )]
    #[case::namespace_repeated_inside(
        r#"{"type":"record","name":"x.A","fields":[{"name":"e","type":{"type":"enum","name":"E","namespace":"x","symbols":["S"]}}]}"#,
        r#"{"type":"record","name":"x.A","fields":[{"name":"e","type":{"type":"enum","name":"E","symbols":["S"]}}]}"#
    )]
    #[case::one_number_spelled_twice(r#"{"type":"int","x":1.0}"#, r#"{"type":"int","x":1e0}"#)]
    fn the_same_avro_schema(#[case] one: &str, #[case] other: &str) {
        assert_eq!(form(SchemaType::Avro, one), form(SchemaType::Avro, other));
    }

    #[rstest]
    #[case::doc(
        r#"{"type":"enum","name":"A","symbols":["S"]}"#,
        r#"{"type":"enum","name":"A","doc":"d","symbols":["S"]}"#
    )]
    #[case::another_namespace(r#"{"type":"fixed","name":"x.A","size":1}"#, r#"{"type":"fixed","name":"A","size":1}"#)]
    #[case::namespace_left_inside(
        r#"{"type":"record","name":"x.A","fields":[{"name":"e","type":{"type":"enum","name":"E","namespace":"","symbols":["S"]}}]}"#,
        r#"{"type":"record","name":"x.A","fields":[{"name":"e","type":{"type":"enum","name":"E","symbols":["S"]}}]}"#
    )]
    #[case::a_default_is_data(
        r#"{"type":"record","name":"A","fields":[{"name":"m","type":{"type":"map","values":"string"},"default":{"type":"string"}}]}"#,
        r#"{"type":"record","name":"A","fields":[{"name":"m","type":{"type":"map","values":"string"},"default":"string"}]}"#
    )]
    #[case::integer_or_not(r#"{"type":"int","x":1}"#, r#"{"type":"int","x":1.0}"#)]
    #[case::beyond_64_bits(
        r#"{"type":"int","x":123456789012345678901234567890}"#,
        r#"{"type":"int","x":123456789012345678901234567891}"#
    )]
    #[case::more_digits_than_are_kept(
        r#"{"type":"int","x":0.1234567890123456781}"#,
        r#"{"type":"int","x":0.1234567890123456782}"#
    )]
    fn another_avro_schema(#[case] one: &str, #[case] other: &str) {
        assert_ne!(form(SchemaType::Avro, one), form(SchemaType::Avro, other));
    }

    #[test]
    fn json_schema_keeps_all_but_layout_and_key_order() {
        let one = form(SchemaType::Json, r#"{"type": "object", "title": "t"}"#);
        assert_eq!(one, form(SchemaType::Json, r#"{"title":"t","type":"object"}"#));
        assert_ne!(one, form(SchemaType::Json, r#"{"title":"u","type":"object"}"#));
    }

    #[test]
    fn json_schema_has_no_comments() {
        assert!(matches!(CanonicalForm::read(SchemaType::Json, "{} // no"), Err(TextError::NotJson { .. })));
    }

    #[test]
    fn protobuf_comments_layout_and_quotes_do_not_matter() {
        let one = "syntax = 'proto3'; // which\nmessage A { /* a\n b */ string b=1; }";
        let other = "syntax=\"proto3\";\n\nmessage A {\n  string b = 1;\n}\n";
        assert_eq!(form(SchemaType::Protobuf, one), form(SchemaType::Protobuf, other));
        assert_ne!(form(SchemaType::Protobuf, one), form(SchemaType::Protobuf, "message A { string b = 2; }"));
    }

    #[test]
    fn a_protobuf_string_may_look_like_a_comment() {
        let text = "option x = \"// no comment\";";
        assert_eq!(form(SchemaType::Protobuf, text).text, "option x = \"// no comment\" ;");
    }

    #[rstest]
    #[case::blank(SchemaType::Protobuf, " \n", TextError::Blank)]
    #[case::open_comment(SchemaType::Protobuf, "a\n/* b", TextError::NotClosed { what: "comment", line: 2 })]
    #[case::open_string(SchemaType::Protobuf, "a = \"b", TextError::NotClosed { what: "string", line: 1 })]
    fn unreadable_text_is_named(#[case] schema_type: SchemaType, #[case] text: &str, #[case] error: TextError) {
        assert_eq!(CanonicalForm::read(schema_type, text), Err(error));
    }

    #[test]
    fn protobuf_nesting_is_bounded() {
        assert!(matches!(
            CanonicalForm::read(SchemaType::Protobuf, &"message A {".repeat(100_000)),
            Err(TextError::TooDeep { .. })
        ));
    }

    #[test]
    fn the_type_is_part_of_the_schema() {
        assert_ne!(form(SchemaType::Avro, "\"int\"").fingerprint(), form(SchemaType::Json, "\"int\"").fingerprint());
    }

    #[test]
    fn a_fingerprint_of_another_algorithm_is_known_as_such() {
        let fingerprint = form(SchemaType::Avro, "\"int\"").fingerprint();
        assert!(Fingerprint::from_status(fingerprint.as_str()).is_of_present_algorithm());
        assert!(!Fingerprint::from_status("0:sha256:00").is_of_present_algorithm());
        assert!(!Fingerprint::from_status("sha256:00").is_of_present_algorithm());
    }
}
