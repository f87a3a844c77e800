//! Decides whether an id still stands for the same schema, without keeping any text.

use std::collections::HashMap;
use std::sync::Mutex;

use serde::Serialize;

use crate::api::{MissingVersion, SchemaType};
use crate::registry::archive::model::{Archived, context_scope, digest};
use crate::schema::{CanonicalForm, Fingerprint, Subject};
use crate::sync::lock;

/// Digests of a schema that ignore its formatting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Meaning {
    /// With the version numbers of its references. It equals the start of the schema's fingerprint.
    by_version: u64,
    /// With the ids of its references, because a restore may give a referenced version another number.
    by_id: u64,
}

impl Meaning {
    /// A reference without an id matches by its version number only.
    fn of(version: &Archived) -> Meaning {
        let references = version.references.iter().map(|reference| (reference.name.as_str(), reference.id));
        TextDigests::of(version).with_referenced_ids(references)
    }

    pub fn is_same(self, other: Meaning) -> bool {
        self.by_version == other.by_version || self.by_id == other.by_id
    }

    /// Whether a fingerprint from a status describes this schema. False proves nothing.
    pub fn has_fingerprint(self, fingerprint: &str) -> bool {
        leading_bits(fingerprint) == Some(self.by_version)
    }
}

/// The part of a [`Meaning`] that needs the text to be parsed.
#[derive(Clone, Copy)]
pub struct TextDigests {
    fingerprint: u64,
    text: u64,
}

impl TextDigests {
    fn of(version: &Archived) -> TextDigests {
        let Ok(form) = CanonicalForm::read(version.schema_type, &version.schema) else {
            return TextDigests { fingerprint: as_stored(version), text: short_digest(&version.schema) };
        };
        let text = short_digest(&(version.schema_type, form.canonical()));
        let fingerprint = with_own_references(form, version).map(|form| form.fingerprint());
        let fingerprint = fingerprint.and_then(|fingerprint| leading_bits(fingerprint.as_str()));
        TextDigests { fingerprint: fingerprint.unwrap_or_else(|| as_stored(version)), text }
    }

    /// `references` are the name and the id of each reference.
    pub fn with_referenced_ids<'a>(self, references: impl Iterator<Item = (&'a str, Option<i64>)>) -> Meaning {
        let references: Option<Vec<_>> = references.map(|(name, id)| Some((name, id?))).collect();
        let by_id = match references {
            Some(references) if references.is_empty() => self.text,
            Some(mut references) => {
                references.sort_unstable();
                short_digest(&(self.text, references))
            }
            None => self.fingerprint,
        };
        Meaning { by_version: self.fingerprint, by_id }
    }
}

/// Parses each distinct text once. The backups of a series mostly repeat each other.
#[derive(Default)]
pub struct DigestCache(Mutex<HashMap<u64, TextDigests>>);

impl DigestCache {
    pub fn get(&self, version: &Archived) -> TextDigests {
        *lock(&self.0).entry(as_stored(version)).or_insert_with(|| TextDigests::of(version))
    }
}

/// The schema that an id has to stand for.
pub enum Expected {
    InBackup(Meaning),
    InStatus(MissingVersion),
}

impl Expected {
    /// Parses the text. If this is false, it may become true once the references of `served` have their ids.
    pub fn is_met_by(&self, served: &Archived) -> bool {
        match self {
            Expected::InBackup(meaning) => meaning.is_same(Meaning::of(served)),
            Expected::InStatus(recorded) => {
                // Karapace may serve a text as another type.
                let types = [served.schema_type, SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf];
                let mut forms = types.into_iter().flat_map(|as_type| CanonicalForm::read(as_type, &served.schema));
                forms.any(|form| is_recorded_form(recorded, form, served))
            }
        }
    }
}

fn is_recorded_form(recorded: &MissingVersion, form: CanonicalForm, served: &Archived) -> bool {
    let is_recorded = |form: CanonicalForm| {
        recorded.stored.iter().chain([&recorded.fingerprint]).any(|fingerprint| form.has_fingerprint(fingerprint))
    };
    if with_own_references(form.clone(), served).is_some_and(is_recorded) {
        return true;
    }
    // The fingerprint has the version numbers of the references. Their ids decide if the numbers have changed.
    let has_recorded_ids = served.references.iter().all(|reference| {
        recorded.references.iter().any(|own| own.name == reference.name && Some(own.id) == reference.id)
    });
    let references = recorded.references.iter().map(|own| (own.name.as_str(), own.subject.as_str(), own.version));
    has_recorded_ids
        && Subject::parse(&served.subject).is_ok_and(|subject| is_recorded(form.with_references(&subject, references)))
}

fn with_own_references(form: CanonicalForm, version: &Archived) -> Option<CanonicalForm> {
    let references = version.references.iter().map(|own| (own.name.as_str(), own.subject.as_str(), own.version));
    Some(form.with_references(&Subject::parse(&version.subject).ok()?, references))
}

/// A digest of everything that [`TextDigests::of`] reads, as it is spelled.
fn as_stored(version: &Archived) -> u64 {
    short_digest(&(version.schema_type, &version.schema, &version.references, context_scope(&version.subject)))
}

fn short_digest(value: &impl Serialize) -> u64 {
    (digest(value) >> 64) as u64
}

/// None for a fingerprint of an earlier algorithm.
fn leading_bits(fingerprint: &str) -> Option<u64> {
    let hash = fingerprint.rsplit(':').next()?.get(..16)?;
    u64::from_str_radix(hash, 16).ok().filter(|_| Fingerprint::from_status(fingerprint).is_of_present_algorithm())
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::ReferenceStatus;
    use crate::registry::archive::model::ArchivedReference;

    const ORDER: &str = r#"{"type":"record","name":"Order","fields":[{"name":"total","type":"Money"}]}"#;
    const REFORMATTED: &str = r#"{"name": "Order", "type": "record", "fields": [{"name": "total", "type": "Money"}]}"#;
    const OTHER: &str = r#"{"type":"record","name":"Order","fields":[{"name":"price","type":"Money"}]}"#;

    fn order(text: &str, money_version: i64, money_id: Option<i64>) -> Archived {
        let money =
            ArchivedReference { name: "Money".into(), subject: "money".into(), version: money_version, id: money_id };
        Archived { subject: "orders".into(), schema: text.into(), references: vec![money], ..Archived::default() }
    }

    fn fingerprint(version: &Archived) -> String {
        let form = CanonicalForm::read(version.schema_type, &version.schema).unwrap();
        with_own_references(form, version).unwrap().fingerprint().as_str().to_owned()
    }

    /// The recorded schema references version 1 of "money", which has id 7.
    #[rstest]
    #[case::unchanged(order(ORDER, 1, None), true)]
    #[case::reformatted(order(REFORMATTED, 1, None), true)]
    #[case::other_text(order(OTHER, 1, Some(7)), false)]
    #[case::reference_under_a_spare_number(order(ORDER, 5, Some(7)), true)]
    #[case::reference_to_another_schema(order(ORDER, 2, Some(8)), false)]
    #[case::reference_to_an_unknown_schema(order(ORDER, 2, None), false)]
    #[case::text_that_does_not_parse(order("{", 1, Some(7)), false)]
    fn a_backup_and_a_status_recognise_the_same_schemas(#[case] served: Archived, #[case] expected: bool) {
        let original = order(ORDER, 1, Some(7));
        let references = vec![ReferenceStatus { name: "Money".into(), subject: "money".into(), version: 1, id: 7 }];
        let recorded =
            MissingVersion { id: 9, version: 1, fingerprint: fingerprint(&original), stored: None, references };

        assert_eq!(Expected::InBackup(Meaning::of(&original)).is_met_by(&served), expected);
        assert_eq!(Expected::InStatus(recorded).is_met_by(&served), expected);
    }

    #[test]
    fn a_meaning_confirms_the_fingerprint_of_its_schema() {
        let meaning = Meaning::of(&order(REFORMATTED, 1, None));
        assert!(meaning.has_fingerprint(&fingerprint(&order(ORDER, 1, None))));
        assert!(!meaning.has_fingerprint(&fingerprint(&order(ORDER, 2, None))));
    }
}
