//! A text equals whatever a real registry stores for it, and an edited text does not.
//!
//! Each line of the recording has a source, the texts that Confluent 8.3.1 (with and without `normalize`) and
//! Karapace 6.2.0 returned for it, and an edit that Confluent stored as another schema. Sources with an
//! empty Avro namespace are left out, because Confluent's normalization really changes them.

use serde::Deserialize;

use super::CanonicalForm;
use crate::api::SchemaType;
use crate::schema::{Reference, Subject};

#[derive(Deserialize)]
struct Case {
    id: String,
    format: SchemaType,
    source: String,
    /// The name and text of each reference.
    references: Vec<(String, String)>,
    stored: Vec<String>,
    edited: Option<String>,
}

impl Case {
    fn form(&self, text: &str) -> CanonicalForm {
        let used = self.references.iter().map(|(name, _)| (name.as_str(), name.as_str(), 1));
        CanonicalForm::read(self.format, text).unwrap().with_references(&Subject::parse("s").unwrap(), used)
    }

    fn linked(&self, text: &str) -> CanonicalForm {
        let referenced: Vec<_> = self.references.iter().map(|(name, text)| Reference { name, text }).collect();
        if referenced.is_empty() { self.form(text) } else { self.form(text).linked_with(&referenced) }
    }
}

fn cases() -> Vec<Case> {
    let recording = include_str!("../../../tests/offline/conformance/slice/stored-texts.jsonl");
    let cases: Vec<Case> = recording.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(cases.len() >= 200, "only {} cases", cases.len());
    cases
}

#[test]
fn source_matches_the_text_that_each_registry_stored() {
    let mut wrong = Vec::new();
    for case in cases() {
        let source = case.linked(&case.source);
        for stored in case.stored.iter().map(|stored| case.linked(stored)).filter(|stored| *stored != source) {
            wrong.push(format!("{}\n{:?}\n{:?}", case.id, source.canonical(), stored.canonical()));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn edited_schema_matches_no_stored_text_and_changes_the_fingerprint() {
    let cases = cases();
    let edits: Vec<_> = cases.iter().filter_map(|case| Some((case, case.edited.as_ref()?))).collect();
    assert!(edits.len() >= 150, "only {} edits", edits.len());
    let is_missed = |(case, edited): &&(&Case, &String)| {
        case.form(edited).fingerprint() == case.form(&case.source).fingerprint()
            || case.stored.iter().any(|stored| case.linked(stored) == case.linked(edited))
    };
    let missed: Vec<_> = edits.iter().filter(is_missed).map(|(case, _)| &case.id).collect();
    assert!(missed.is_empty(), "{missed:?}");
}
