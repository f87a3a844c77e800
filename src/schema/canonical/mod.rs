//! The canonical form, which decides whether two texts are the same schema.
//!
//! Avro and JSON Schema are compared as parsed values without key order, and Protobuf as parsed statements. Every use
//! of a name is written in full, so that a text equals whatever a registry stores for it.

pub(crate) mod avro;
mod avro_uses;
mod fingerprint;
pub(crate) mod json;
pub(crate) mod numbers;
pub(crate) mod protobuf;
#[cfg(test)]
mod recorded_tests;

use std::collections::BTreeSet;
use std::fmt::Write;

use serde_json::Value;

use super::reference::Reference;
use super::subject::Subject;
use super::text::{TextError, reject_blank};
use crate::api::SchemaType;
use fingerprint::References;
use json::parse_json;
use protobuf::DeclaredNames;

pub use fingerprint::Fingerprint;

/// A schema without its formatting. Equal forms are the same schema.
#[derive(Clone, Debug, Eq)]
pub struct CanonicalForm {
    schema_type: SchemaType,
    /// The text without formatting, otherwise in the author's notation.
    text: String,
    /// The text in normalized notation, if that differs. The full names of imported Protobuf types are guessed.
    respelled: Option<String>,
    /// For Protobuf with references, the normalized text with imported names resolved exactly. Takes precedence over
    /// `respelled`.
    linked: Option<String>,
    references: References,
    /// The context of the subject that has these references.
    context: Option<String>,
    /// The declared data contract. Part of the fingerprint, but not of equality.
    contract: Option<String>,
}

impl CanonicalForm {
    /// Canonicalizes a text. Does not validate it as a schema.
    pub fn read(schema_type: SchemaType, text: &str) -> Result<CanonicalForm, TextError> {
        let text = text.trim_start_matches('\u{feff}');
        reject_blank(text)?;
        let respell = |mut value: Value, rewrite: fn(&mut Value)| {
            let text = written(&value);
            rewrite(&mut value);
            (text, Some(written(&value)))
        };
        let (text, respelled) = match schema_type {
            SchemaType::Avro => respell(avro::fold(parse_json(text, true)?), avro_uses::respell),
            SchemaType::Json => respell(parse_json(text, false)?, numbers::drop_zero_fractions),
            SchemaType::Protobuf => {
                let tokens = protobuf::tokens(text)?;
                let statements = protobuf::canonical(&tokens, None);
                (tokens, statements)
            }
        };
        let respelled = respelled.filter(|respelled| *respelled != text);
        let (linked, references, context, contract) = Default::default();
        Ok(CanonicalForm { schema_type, text, respelled, linked, references, context, contract })
    }

    /// Returns the form for a version of `subject` with these references, each given as name, subject and version.
    pub(crate) fn with_references<'a>(
        self,
        subject: &Subject,
        references: impl IntoIterator<Item = (&'a str, &'a str, i64)>,
    ) -> CanonicalForm {
        let qualified = references.into_iter().map(|(name, to, version)| (name.into(), subject.qualify(to), version));
        let context = subject.context().map(str::to_owned);
        let form = CanonicalForm { references: qualified.collect(), context, linked: None, ..self };
        if form.references.is_empty() { form } else { form.linked_with(&[]) }
    }

    /// Resolves imported Protobuf type names to the full names that the referenced texts declare. Other names stay as
    /// written. Avro needs no such step, because the enclosing namespace alone determines a name's meaning.
    pub(crate) fn linked_with(self, referenced: &[Reference<'_>]) -> CanonicalForm {
        if self.schema_type != SchemaType::Protobuf {
            return self;
        }
        let imported: Vec<_> = referenced.iter().map(|reference| DeclaredNames::of_text(reference.text)).collect();
        self.linked_to(&Vec::from_iter(&imported))
    }

    /// Like [`linked_with`](Self::linked_with), for a Protobuf text whose imports have been read already.
    pub(crate) fn linked_to(self, imported: &[&DeclaredNames]) -> CanonicalForm {
        let linked = protobuf::canonical(&self.text, Some(imported));
        CanonicalForm { linked, ..self }
    }

    pub(crate) fn with_contract(self, contract: serde_json::Map<String, Value>) -> CanonicalForm {
        CanonicalForm { contract: (!contract.is_empty()).then(|| written(&contract.into())), ..self }
    }

    /// Whether it is an Avro schema that may have properties such as `avro.java.string`.
    pub(crate) fn has_java_properties(&self) -> bool {
        self.schema_type == SchemaType::Avro && self.text.contains(avro::JAVA_PROPERTY)
    }

    /// Removes the properties that only tell Java which classes to use. They change nothing in the data.
    pub(crate) fn without_java_properties(self) -> CanonicalForm {
        if self.has_java_properties() { self.edited(avro::remove_java_properties) } else { self }
    }

    /// Removes the attributes that Avro's Java parser drops, and that Confluent therefore never stores.
    pub(crate) fn without_dropped_attributes(self) -> CanonicalForm {
        if self.schema_type == SchemaType::Avro { self.edited(avro::remove_dropped_attributes) } else { self }
    }

    fn edited(self, edit: fn(&mut Value)) -> CanonicalForm {
        let Some(mut schema) = self.json() else { return self };
        edit(&mut schema);
        match CanonicalForm::read(self.schema_type, &written(&schema)) {
            Ok(CanonicalForm { text, respelled, .. }) => CanonicalForm { text, respelled, ..self },
            Err(_) => self,
        }
    }

    /// Whether [`CanonicalForm::linked_with`] can change it.
    pub(crate) fn has_imported_names(&self) -> bool {
        self.linked.is_some()
    }

    /// Whether the two differ in a way that [`CanonicalForm::linked_with`] could remove.
    pub(crate) fn may_equal_when_linked(&self, other: &CanonicalForm) -> bool {
        self.has_imported_names() && other.has_imported_names() && self.references == other.references && self != other
    }

    /// Whether the texts are equal, whatever they reference.
    pub(crate) fn has_same_text(&self, other: &CanonicalForm) -> bool {
        self.schema_type == other.schema_type && self.unlinked() == other.unlinked()
    }

    /// Name, qualified subject and version of each reference.
    pub(crate) fn references(&self) -> &BTreeSet<(String, String, i64)> {
        &self.references
    }

    /// The format.
    pub fn schema_type(&self) -> SchemaType {
        self.schema_type
    }

    /// The text without formatting. It parses to the same schema as the original.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Parses the text as JSON. `None` for Protobuf.
    pub fn json(&self) -> Option<Value> {
        if self.schema_type == SchemaType::Protobuf { None } else { parse_json(&self.text, false).ok() }
    }

    /// The fingerprint of this form.
    pub fn fingerprint(&self) -> Fingerprint {
        self.hashed(fingerprint::ALGORITHM, self.canonical(), &self.references)
    }

    /// The fingerprint of a text with the texts of its direct and indirect references. Unlike [`Self::fingerprint`], it
    /// does not depend on version numbers, so it can be computed without a registry.
    pub(crate) fn content_fingerprint(
        schema_type: SchemaType,
        text: &str,
        referenced: &[Reference<'_>],
    ) -> Option<Fingerprint> {
        let form = |text| Some(CanonicalForm::read(schema_type, text).ok()?.linked_with(referenced));
        let named = |it: &Reference<'_>| {
            Some((
                it.name.to_owned(),
                CanonicalForm::read(schema_type, it.text).ok()?.linked_with(referenced).canonical().to_owned(),
                0,
            ))
        };
        let (own, references) = (form(text)?, referenced.iter().map(named).collect::<Option<_>>()?);
        Some(own.hashed(fingerprint::ALGORITHM, own.canonical(), &references).by_content())
    }

    /// The text that decides equality.
    pub(crate) fn canonical(&self) -> &str {
        self.linked.as_deref().unwrap_or(self.unlinked())
    }

    /// Parses the text that decides equality as JSON. `None` for Protobuf.
    pub(crate) fn canonical_json(&self) -> Option<Value> {
        if self.schema_type == SchemaType::Protobuf { None } else { parse_json(self.canonical(), false).ok() }
    }

    fn unlinked(&self) -> &str {
        self.respelled.as_deref().unwrap_or(&self.text)
    }

    /// The fingerprint under algorithm 2, which `override` blocks suggested by earlier releases may still contain.
    pub(crate) fn former_fingerprint(&self) -> Fingerprint {
        self.hashed(2, self.former_text(), &self.references)
    }

    fn former_text(&self) -> &str {
        if self.schema_type == SchemaType::Protobuf { self.unlinked() } else { &self.text }
    }

    /// Whether a recorded fingerprint describes this form, by the algorithm that it names.
    pub(crate) fn has_fingerprint(&self, recorded: &str) -> bool {
        let is = |computed: Fingerprint| computed.as_str() == recorded;
        match Fingerprint::from_status(recorded).algorithm() {
            Some(1) => is(self.hashed(1, &self.text, &References::new())),
            Some(2) => is(self.former_fingerprint()) || is(self.hashed(2, self.former_text(), &self.in_own_context())),
            _ => is(self.fingerprint()),
        }
    }

    /// Returns the references as algorithm 2 hashed them: an unqualified one is in the subject's context, even on a
    /// registry without contexts.
    fn in_own_context(&self) -> References {
        let place = |(name, subject, version): (String, String, i64)| match &self.context {
            Some(context) if !Subject::has_context_prefix(&subject) => {
                (name, Subject::context_prefix(context) + &subject, version)
            }
            _ => (name, subject, version),
        };
        self.references.iter().cloned().map(place).collect()
    }

    fn hashed(&self, algorithm: u32, text: &str, references: &References) -> Fingerprint {
        Fingerprint::of(algorithm, self.schema_type, text, references, self.contract.as_deref())
    }
}

impl PartialEq for CanonicalForm {
    fn eq(&self, other: &CanonicalForm) -> bool {
        self.schema_type == other.schema_type
            && self.canonical() == other.canonical()
            && self.references == other.references
    }
}

/// Serializes a value with its keys sorted.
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
    #[case::string(r#"{"type": "string", "avro.java.string": "String"}"#, r#""string""#, true)]
    #[case::map(
        r#"["null", {"type": "map", "values": "int", "avro.java.string": "String"}]"#,
        r#"["null", {"type": "map", "values": "int"}]"#,
        true
    )]
    #[case::other_property(r#"{"type": "string", "avro.java.string": "String", "pii": true}"#, r#""string""#, false)]
    #[case::default_is_data(
        r#"{"fields": [{"default": {"avro.java.string": 1}}]}"#,
        r#"{"fields": [{"default": {}}]}"#,
        false
    )]
    fn only_java_properties_are_removed(#[case] text: &str, #[case] other: &str, #[case] is_equal: bool) {
        assert_eq!(form(SchemaType::Avro, text).without_java_properties() == form(SchemaType::Avro, other), is_equal);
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
    fn equivalent_avro_schemas_have_the_same_canonical_form(#[case] one: &str, #[case] other: &str) {
        assert_eq!(form(SchemaType::Avro, one), form(SchemaType::Avro, other));
    }

    #[rstest]
    #[case::doc(
        r#"{"type":"enum","name":"A","symbols":["S"]}"#,
        r#"{"type":"enum","name":"A","doc":"d","symbols":["S"]}"#
    )]
    #[case::another_namespace(r#"{"type":"fixed","name":"x.A","size":1}"#, r#"{"type":"fixed","name":"A","size":1}"#)]
    #[case::empty_nested_namespace(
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
    fn different_avro_schemas_have_different_canonical_forms(#[case] one: &str, #[case] other: &str) {
        assert_ne!(form(SchemaType::Avro, one), form(SchemaType::Avro, other));
    }

    #[test]
    fn json_schema_canonical_form_ignores_only_whitespace_and_key_order() {
        let one = form(SchemaType::Json, r#"{"type": "object", "title": "t"}"#);
        assert_eq!(one, form(SchemaType::Json, r#"{"title":"t","type":"object"}"#));
        assert_ne!(one, form(SchemaType::Json, r#"{"title":"u","type":"object"}"#));
    }

    #[test]
    fn comment_in_a_json_schema_is_an_error() {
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
    fn comment_marker_in_a_protobuf_string_is_preserved() {
        let text = "option x = \"// no comment\";";
        assert_eq!(form(SchemaType::Protobuf, text).text, "option x = \"// no comment\" ;");
    }

    #[rstest]
    #[case::blank(SchemaType::Protobuf, " \n", TextError::Blank)]
    #[case::open_comment(SchemaType::Protobuf, "a\n/* b", TextError::NotClosed { what: "comment", line: 2 })]
    #[case::open_string(SchemaType::Protobuf, "a = \"b", TextError::NotClosed { what: "string", line: 1 })]
    fn blank_or_unterminated_text_gets_a_specific_error(
        #[case] schema_type: SchemaType,
        #[case] text: &str,
        #[case] error: TextError,
    ) {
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
    fn fingerprint_depends_on_the_schema_type() {
        assert_ne!(form(SchemaType::Avro, "\"int\"").fingerprint(), form(SchemaType::Json, "\"int\"").fingerprint());
    }

    #[test]
    fn fingerprint_from_another_algorithm_is_recognised() {
        let fingerprint = form(SchemaType::Avro, "\"int\"").fingerprint();
        assert!(Fingerprint::from_status(fingerprint.as_str()).is_of_present_algorithm());
        assert!(!Fingerprint::from_status("0:sha256:00").is_of_present_algorithm());
        assert!(!Fingerprint::from_status("sha256:00").is_of_present_algorithm());
    }
}
