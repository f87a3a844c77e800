//! The ids that a Schema's status or a backup records.

use super::meaning::{Expected, Meaning};
use super::set::{Id, IdSet, IdSetError};
use crate::api::{
    ACCEPT_IDENTITY_ANNOTATION, DELETED_IDS_ANNOTATION, MissingVersion, ReferenceStatus, Schema, SchemaRegistry,
    SchemaStatus, SchemaType,
};
use crate::registry::archive::model::id_space;
use crate::schema::sanitize::{Limit, one_line};

/// The CRD's limit for `status.registryEpoch`.
const MAX_EPOCH: usize = 128;

/// One record of an id. An id may have several: one for each Schema that uses it, and one from the backups.
#[derive(Clone, Copy, Debug)]
pub struct Known<'a> {
    pub id: Id<'a>,
    /// A version that had the id.
    pub subject: &'a str,
    pub version: i64,
    pub schema_type: SchemaType,
    pub recorded: Recorded<'a>,
    pub source: Source<'a>,
    pub last_seen: LastSeen,
}

/// What the record says about the id's schema.
#[derive(Clone, Copy, Debug)]
pub enum Recorded<'a> {
    Meaning(Meaning),
    Fingerprint {
        sent: &'a str,
        stored: Option<&'a str>,
        references: &'a [ReferenceStatus],
    },
    /// Another client's version, of which a status has only the id.
    Nothing,
}

#[derive(Clone, Copy, Debug)]
pub enum Source<'a> {
    Status(&'a Schema),
    /// The status of a Schema that uses the registry through another connection.
    OtherStatus,
    Backup,
    /// A backup from before a loss that no operator recorded. The registry has been used on since, so stopping it now
    /// would save nothing.
    OutlivedBackup,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastSeen {
    Live,
    SoftDeleted,
    /// The registry served it without a version.
    Unlisted,
    /// It was found missing earlier.
    Gone,
}

impl Known<'_> {
    /// None if any schema will do.
    pub fn expected(&self) -> Option<Expected> {
        match self.recorded {
            Recorded::Meaning(meaning) => Some(Expected::InBackup(meaning)),
            _ => self.status_record().map(Expected::InStatus),
        }
    }

    /// The record in the form in which a status keeps it once the id is gone.
    pub fn status_record(&self) -> Option<MissingVersion> {
        let Recorded::Fingerprint { sent, stored, references } = self.recorded else { return None };
        Some(MissingVersion {
            id: self.id.number,
            version: self.version,
            fingerprint: sent.to_owned(),
            stored: stored.map(str::to_owned),
            references: references.to_vec(),
        })
    }

    /// The record as it counts once a loss is evident. A soft-deleted id that is gone then was not purged.
    pub fn after_loss(self) -> Self {
        let last_seen = if self.last_seen == LastSeen::SoftDeleted { LastSeen::Gone } else { self.last_seen };
        Known { last_seen, ..self }
    }

    pub fn has_schema(&self) -> bool {
        !matches!(self.recorded, Recorded::Nothing)
    }

    pub fn is_from_backup(&self) -> bool {
        matches!(self.source, Source::Backup | Source::OutlivedBackup)
    }

    pub fn only_warns(&self) -> bool {
        matches!(self.source, Source::OutlivedBackup)
    }
}

/// The ids in a status: the missing versions, the last applied one, and the latest version of the subject.
pub fn in_status<'a>(
    schema: &'a Schema,
    status: &'a SchemaStatus,
    has_contexts: bool,
) -> impl Iterator<Item = Known<'a>> {
    let subject = status.subject.as_ref().or(schema.spec.subject.as_ref()).or(schema.metadata.name.as_ref());
    let subject = subject.map_or("", |name| name.strip_prefix(":.:").unwrap_or(name));
    let known = move |number, version, recorded, last_seen| Known {
        id: Id { context: id_space(subject, has_contexts), number },
        subject,
        version,
        schema_type: schema.spec.schema_type,
        recorded,
        source: Source::Status(schema),
        last_seen,
    };
    let missing = status.missing_versions.iter().map(move |missing| {
        let MissingVersion { id, version, fingerprint, stored, references } = missing;
        let recorded = Recorded::Fingerprint { sent: fingerprint, stored: stored.as_deref(), references };
        known(*id, *version, recorded, LastSeen::Gone)
    });
    let is_listed = |id: i64, fingerprint: &str| {
        status.missing_versions.iter().any(|missing| missing.id == id && missing.fingerprint == fingerprint)
    };
    let applied = status.last_applied.as_ref().filter(|applied| !is_listed(applied.id, &applied.fingerprint));
    let applied = applied.map(|applied| {
        let stored = applied.stored.as_deref();
        let recorded = Recorded::Fingerprint { sent: &applied.fingerprint, stored, references: &status.references };
        known(applied.id, applied.version, recorded, LastSeen::Live)
    });
    let applied_id = status.last_applied.as_ref().map(|applied| applied.id);
    let latest = status.id.filter(|id| Some(*id) != applied_id).zip(status.latest_version);
    let latest = latest.map(|(id, version)| known(id, version, Recorded::Nothing, LastSeen::Live));
    // A dry run invents ids that are negative.
    missing.chain(applied).chain(latest).filter(|known| known.id.number >= 0)
}

/// What a person has said about a registry's ids, in the annotations of its resource.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Annotations {
    /// The value of the accept-identity annotation.
    pub epoch: Option<String>,
    pub deleted_ids: IdSet,
    /// Why the deleted-ids annotation is ignored.
    pub error: Option<IdSetError>,
}

impl Annotations {
    pub fn of(registry: &SchemaRegistry) -> Annotations {
        let value = |name| registry.metadata.annotations.as_ref()?.get(name);
        let epoch = value(ACCEPT_IDENTITY_ANNOTATION).map(|epoch| one_line(epoch, Limit::Bytes(MAX_EPOCH)));
        match value(DELETED_IDS_ANNOTATION).map(|ids| ids.parse()).transpose() {
            Ok(deleted_ids) => Annotations { epoch, deleted_ids: deleted_ids.unwrap_or_default(), error: None },
            Err(error) => Annotations { epoch, deleted_ids: IdSet::default(), error: Some(error) },
        }
    }

    /// Whether the ids in a status count. Removing the annotation accepts nothing, so then all do.
    pub fn counts(&self, status: &SchemaStatus) -> bool {
        self.epoch.is_none() || self.epoch == status.registry_epoch
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;

    fn version(id: i64) -> Value {
        json!({"id": id, "version": 1, "fingerprint": "a"})
    }

    #[rstest]
    #[case::in_sync(json!({"id": 4, "latestVersion": 1, "lastApplied": version(4)}), "4:Live")]
    #[case::drifted(json!({"id": 9, "latestVersion": 2, "lastApplied": version(4)}), "4:Live 9:Live")]
    #[case::missing(json!({"lastApplied": version(4), "missingVersions": [version(4)]}), "4:Gone")]
    #[case::registered_again(json!({"lastApplied": version(9), "missingVersions": [version(4)]}), "4:Gone 9:Live")]
    #[case::in_a_context(json!({"subject": ":.eu:a", "lastApplied": version(4)}), ":.eu:4:Live")]
    #[case::planned(json!({"lastApplied": version(-1)}), "")]
    fn a_status_records_each_of_its_ids_once(#[case] status: Value, #[case] expected: &str) {
        let schema = Schema::new("a", serde_json::from_value(json!({"schema": "\"int\""})).unwrap());
        let status = serde_json::from_value(status).unwrap();
        let known = in_status(&schema, &status, true).map(|known| format!("{}:{:?}", known.id, known.last_seen));
        assert_eq!(known.collect::<Vec<_>>().join(" "), expected);
    }

    #[rstest]
    #[case::never_accepted(None, None, true)]
    #[case::from_before_the_acceptance(Some("2"), Some("1"), false)]
    #[case::from_before_the_first_acceptance(Some("1"), None, false)]
    #[case::confirmed_since(Some("2"), Some("2"), true)]
    #[case::annotation_was_removed(None, Some("2"), true)]
    fn a_status_counts_in_its_own_epoch(
        #[case] annotation: Option<&str>,
        #[case] recorded: Option<&str>,
        #[case] expected: bool,
    ) {
        let annotations = Annotations { epoch: annotation.map(str::to_owned), ..Annotations::default() };
        let status = SchemaStatus { registry_epoch: recorded.map(str::to_owned), ..SchemaStatus::default() };
        assert_eq!(annotations.counts(&status), expected);
    }
}
