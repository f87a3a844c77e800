//! Decides whether an id still stands for the same schema, without keeping any text.
//!
//! Schemas are compared with their references and without their formatting. A restore may bring a referenced version
//! back under its old id but another version number, so references match by either.

use std::collections::HashMap;
use std::sync::Mutex;

use serde::Serialize;

use crate::api::{MissingVersion, SchemaType};
use crate::registry::archive::model::{ArchivedVersion, context_scope, digest};
use crate::registry::archive::reader::MAX_VERSIONS;
use crate::schema::{CanonicalForm, Fingerprint, Subject};
use crate::sync::lock;

/// Digests of a schema that ignore its formatting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SchemaDigests {
    /// Covers the text and the version numbers of its references. It equals the start of the schema's fingerprint.
    by_version: u64,
    /// Covers the text and the ids of its references.
    by_id: u64,
}

impl SchemaDigests {
    /// Digests a version. A reference without an id matches by its version number only.
    fn of(version: &ArchivedVersion) -> SchemaDigests {
        let references = version.references.iter().map(|reference| (reference.name.as_str(), reference.id));
        TextDigests::of(version).with_referenced_ids(references)
    }

    pub fn is_same(self, other: SchemaDigests) -> bool {
        self.by_version == other.by_version || self.by_id == other.by_id
    }

    /// Whether a fingerprint from a status describes this schema. False proves nothing, because an earlier algorithm
    /// may have made the fingerprint.
    pub fn has_fingerprint(self, fingerprint: &str) -> bool {
        leading_bits(fingerprint) == Some(self.by_version)
    }
}

/// The part of a [`SchemaDigests`] that needs the text to be parsed.
#[derive(Clone, Copy)]
pub struct TextDigests {
    /// Covers the text and the version numbers of its references.
    fingerprint: u64,
    /// Covers the text without its references.
    text: u64,
}

impl TextDigests {
    fn of(version: &ArchivedVersion) -> TextDigests {
        let Ok(form) = CanonicalForm::read(version.schema_type, &version.schema) else {
            // A text that does not parse equals only itself.
            return TextDigests { fingerprint: verbatim_digest(version), text: short_digest(&version.schema) };
        };
        let text = short_digest(&(version.schema_type, form.canonical()));
        let fingerprint = with_own_references(form, version).map(|form| form.fingerprint());
        let fingerprint = fingerprint.and_then(|fingerprint| leading_bits(fingerprint.as_str()));
        TextDigests { fingerprint: fingerprint.unwrap_or_else(|| verbatim_digest(version)), text }
    }

    /// Completes the meaning with the name and the id of each reference.
    pub fn with_referenced_ids<'a>(self, references: impl Iterator<Item = (&'a str, Option<i64>)>) -> SchemaDigests {
        let by_version = self.fingerprint;
        let mut ids = Vec::new();
        for (name, id) in references {
            // Without every id, only the version numbers can match.
            let Some(id) = id else { return SchemaDigests { by_version, by_id: by_version } };
            ids.push((name, id));
        }
        ids.sort_unstable();

        let by_id = if ids.is_empty() { self.text } else { short_digest(&(self.text, ids)) };
        SchemaDigests { by_version, by_id }
    }
}

/// Parses each distinct text once. The backups of a series mostly repeat each other.
#[derive(Default)]
pub struct DigestCache(Mutex<HashMap<u64, TextDigests>>);

impl DigestCache {
    pub fn get(&self, version: &ArchivedVersion) -> TextDigests {
        let key = verbatim_digest(version);
        let mut all = lock(&self.0);
        // No backup is larger, so some of these texts are no longer in use.
        if all.len() >= MAX_VERSIONS && !all.contains_key(&key) {
            *all = HashMap::new();
        }
        *all.entry(key).or_insert_with(|| TextDigests::of(version))
    }
}

/// The schema that an id has to stand for.
pub enum ExpectedSchema {
    InBackup(SchemaDigests),
    InStatus(MissingVersion),
}

impl ExpectedSchema {
    /// Whether `served` is the expected schema. Parses its text. A false result may become true once the references of
    /// `served` have their ids.
    pub fn is_met_by(&self, served: &ArchivedVersion) -> bool {
        match self {
            ExpectedSchema::InBackup(meaning) => meaning.is_same(SchemaDigests::of(served)),
            ExpectedSchema::InStatus(recorded) => is_recorded_schema(recorded, served),
        }
    }
}

fn is_recorded_schema(recorded: &MissingVersion, served: &ArchivedVersion) -> bool {
    // Karapace may serve a text as another type, so try each type as which it parses.
    for schema_type in [served.schema_type, SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf] {
        let Ok(form) = CanonicalForm::read(schema_type, &served.schema) else { continue };
        if is_recorded_form(recorded, form, served) {
            return true;
        }
    }
    false
}

fn is_recorded_form(recorded: &MissingVersion, form: CanonicalForm, served: &ArchivedVersion) -> bool {
    if with_own_references(form.clone(), served).is_some_and(|form| has_recorded_fingerprint(recorded, &form)) {
        return true;
    }

    // The fingerprint covers the version numbers of the references. If their ids are unchanged, try the old numbers.
    let has_recorded_ids = served.references.iter().all(|reference| {
        recorded.references.iter().any(|old| old.name == reference.name && Some(old.id) == reference.id)
    });
    if !has_recorded_ids {
        return false;
    }
    let Ok(subject) = Subject::parse(&served.subject) else { return false };
    let references = recorded.references.iter().map(|old| (old.name.as_str(), old.subject.as_str(), old.version));
    has_recorded_fingerprint(recorded, &form.with_references(&subject, references))
}

fn has_recorded_fingerprint(recorded: &MissingVersion, form: &CanonicalForm) -> bool {
    recorded.stored.as_ref().is_some_and(|stored| form.has_fingerprint(stored))
        || form.has_fingerprint(&recorded.fingerprint)
}

/// Adds the version's references to its canonical form. Returns None if its subject is invalid.
fn with_own_references(form: CanonicalForm, version: &ArchivedVersion) -> Option<CanonicalForm> {
    let references = version.references.iter().map(|own| (own.name.as_str(), own.subject.as_str(), own.version));
    Some(form.with_references(&Subject::parse(&version.subject).ok()?, references))
}

/// A digest of everything that [`TextDigests::of`] reads, as it is spelled.
fn verbatim_digest(version: &ArchivedVersion) -> u64 {
    short_digest(&(version.schema_type, &version.schema, &version.references, context_scope(&version.subject)))
}

/// The upper half of the 128-bit digest.
fn short_digest(value: &impl Serialize) -> u64 {
    (digest(value) >> 64) as u64
}

/// Returns the first 64 bits of a fingerprint's hash, or None if it is malformed or of an earlier algorithm.
fn leading_bits(fingerprint: &str) -> Option<u64> {
    if !Fingerprint::from_status(fingerprint).is_of_present_algorithm() {
        return None;
    }
    let hash = fingerprint.rsplit(':').next()?;
    u64::from_str_radix(hash.get(..16)?, 16).ok()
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

    fn order(text: &str, money_version: i64, money_id: Option<i64>) -> ArchivedVersion {
        let money =
            ArchivedReference { name: "Money".into(), subject: "money".into(), version: money_version, id: money_id };
        ArchivedVersion {
            subject: "orders".into(),
            schema: text.into(),
            references: vec![money],
            ..ArchivedVersion::default()
        }
    }

    fn fingerprint(version: &ArchivedVersion) -> String {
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
    fn a_backup_and_a_status_recognise_the_same_schemas(#[case] served: ArchivedVersion, #[case] expected: bool) {
        let original = order(ORDER, 1, Some(7));
        let references = vec![ReferenceStatus { name: "Money".into(), subject: "money".into(), version: 1, id: 7 }];
        let recorded =
            MissingVersion { id: 9, version: 1, fingerprint: fingerprint(&original), stored: None, references };

        assert_eq!(ExpectedSchema::InBackup(SchemaDigests::of(&original)).is_met_by(&served), expected);
        assert_eq!(ExpectedSchema::InStatus(recorded).is_met_by(&served), expected);
    }

    #[test]
    fn a_meaning_confirms_the_fingerprint_of_its_schema() {
        let meaning = SchemaDigests::of(&order(REFORMATTED, 1, None));
        assert!(meaning.has_fingerprint(&fingerprint(&order(ORDER, 1, None))));
        assert!(!meaning.has_fingerprint(&fingerprint(&order(ORDER, 2, None))));
    }

    #[test]
    fn full_cache_starts_afresh() {
        let unused = (0..).take(MAX_VERSIONS).map(|key| (key, TextDigests { fingerprint: 0, text: 0 }));
        let cache = DigestCache(Mutex::new(unused.collect()));

        cache.get(&ArchivedVersion::default());

        assert_eq!(lock(&cache.0).len(), 1);
    }
}
