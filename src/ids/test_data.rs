//! A short notation for the ledger's tables.

use std::sync::LazyLock;

use super::account::{HighestIssuedIds, IdAnswer, Observation};
use super::known::{IdRecord, LastSeen, RecordSource, RecordedSchema};
use super::meaning::DigestCache;
use super::set::Id;
use crate::api::{Schema, SchemaType};
use crate::registry::archive::model::ArchivedVersion;

static SCHEMA: LazyLock<Schema> = LazyLock::new(|| Schema::new("a", serde_json::from_str("{}").unwrap()));

/// The highest issued id of the default context. Zero means that the registry shows none.
pub fn issued(highest: i64) -> HighestIssuedIds {
    HighestIssuedIds((highest > 0).then(|| (String::new(), highest)).into_iter().collect())
}

/// One word for each id, counted from 1. It starts with the registry's answer: `same`, `unlisted`, `orphaned`, `other`,
/// `respelled`, `nothing` or `unreadable`. The id is a live one from a backup, unless the word goes on with `,status`,
/// `,outlived`, `,soft`, `,was-unlisted`, `,gone`, `,transient` or `,given-up`.
pub fn observations(words: &str) -> Vec<Observation<'static>> {
    let meaning = DigestCache::default().get(&ArchivedVersion::default()).with_referenced_ids([].into_iter());
    let observation = |(number, word): (i64, &str)| {
        let has = |part: &str| word.split(',').any(|found| found == part);
        let served = match word.split(',').next() {
            Some("same") => IdAnswer::Same,
            Some("unlisted") => IdAnswer::SameWithoutVersion,
            Some("orphaned") => IdAnswer::Orphaned,
            Some("other") => IdAnswer::OtherSchema,
            Some("respelled") => IdAnswer::MayBeRespelled,
            Some("nothing") => IdAnswer::Nothing,
            _ => IdAnswer::Unreadable,
        };
        let known = IdRecord {
            id: Id { context: "", number },
            subject: "a",
            version: number,
            other_subjects: &[],
            schema_type: SchemaType::Avro,
            recorded: match has("status") {
                true => RecordedSchema::Fingerprint { sent: "", stored: None, references: &[], schema: &SCHEMA },
                false => RecordedSchema::Meaning(meaning),
            },
            source: if has("outlived") { RecordSource::OutlivedBackup } else { RecordSource::Backup },
            last_seen: match (has("soft"), has("was-unlisted"), has("gone")) {
                (true, _, _) => LastSeen::SoftDeleted,
                (_, true, _) => LastSeen::Unlisted,
                (_, _, true) => LastSeen::Gone,
                _ => LastSeen::Live,
            },
        };
        Observation { known, served, is_given_up: has("given-up"), is_transient: has("transient") }
    };
    (1..).zip(words.split_whitespace()).map(observation).collect()
}
