//! The known ids, which a Schema's status or a backup records, and the annotations with which a user gives them up.

use super::meaning::{ExpectedSchema, SchemaDigests};
use super::set::{Id, IdSet, IdSetError};
use crate::api::{
    ACCEPT_IDENTITY_ANNOTATION, DELETED_IDS_ANNOTATION, MissingVersion, ReferenceStatus, Schema, SchemaConsumerStatus,
    SchemaRegistry, SchemaStatus, SchemaType,
};
use crate::registry::archive::model::id_space;
use crate::schema::Subject;
use crate::schema::sanitize::{Limit, one_line};

/// The CRD's limit for `status.registryEpoch`.
const MAX_EPOCH: usize = 128;

/// One record of an id. An id may have several: one for each Schema that uses it, and one from the backups.
#[derive(Clone, Copy, Debug)]
pub struct IdRecord<'a> {
    pub id: Id<'a>,
    /// The subject and number of one version that had the id.
    pub subject: &'a str,
    pub version: i64,
    /// The other subjects that had the id. Only a backup knows them.
    pub other_subjects: &'a [Box<str>],
    pub schema_type: SchemaType,
    pub recorded: RecordedSchema<'a>,
    pub source: RecordSource<'a>,
    pub last_seen: LastSeen,
}

/// What the record says about the id's schema.
#[derive(Clone, Copy, Debug)]
pub enum RecordedSchema<'a> {
    /// The digests of a schema in a backup.
    Meaning(SchemaDigests),
    /// The fingerprints in the status of `schema`: of the text that was sent, and of the one that the registry returned.
    Fingerprint { sent: &'a str, stored: Option<&'a str>, references: &'a [ReferenceStatus], schema: &'a Schema },
    /// A version of which a status has only the id, such as another client's.
    Nothing,
}

/// Where a record comes from.
#[derive(Clone, Copy, Debug)]
pub enum RecordSource<'a> {
    Status(&'a Schema),
    /// The status of a Schema that uses the registry through another connection.
    OtherStatus,
    /// The status of a SchemaConsumer. Its id need not exist, but must not be issued again.
    Consumer,
    Backup,
    /// A backup from before a loss that no operator recorded. The registry has stayed in use since, so stopping it now
    /// would save nothing.
    OutlivedBackup,
}

/// The state of an id when it was last recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastSeen {
    Live,
    SoftDeleted,
    /// The registry served it without a version.
    Unlisted,
    /// It was found missing earlier.
    Gone,
}

impl IdRecord<'_> {
    /// Returns the schema that the id has to stand for, or None if the record has only the id.
    pub fn expected(&self) -> Option<ExpectedSchema> {
        match self.recorded {
            RecordedSchema::Meaning(meaning) => Some(ExpectedSchema::InBackup(meaning)),
            _ => self.status_record().map(ExpectedSchema::InStatus),
        }
    }

    /// Converts a record with a fingerprint to an entry of `status.missingVersions`.
    pub fn status_record(&self) -> Option<MissingVersion> {
        let RecordedSchema::Fingerprint { sent, stored, references, .. } = self.recorded else { return None };
        Some(MissingVersion {
            id: self.id.number,
            version: self.version,
            fingerprint: sent.to_owned(),
            stored: stored.map(str::to_owned),
            references: references.to_vec(),
        })
    }

    /// Adjusts the record once a loss is evident: a soft-deleted id that is gone then counts as missing, not as purged.
    pub fn after_loss(self) -> Self {
        let last_seen = if self.last_seen == LastSeen::SoftDeleted { LastSeen::Gone } else { self.last_seen };
        IdRecord { last_seen, ..self }
    }

    pub fn subjects(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.subject).chain(self.other_subjects.iter().map(AsRef::as_ref))
    }

    pub fn has_schema(&self) -> bool {
        !matches!(self.recorded, RecordedSchema::Nothing)
    }

    /// Whether an earlier release may have made the record without reading the version.
    pub fn lacks_spelling(&self) -> bool {
        matches!(self.recorded, RecordedSchema::Fingerprint { stored: None, .. })
    }

    pub fn is_from_backup(&self) -> bool {
        matches!(self.source, RecordSource::Backup | RecordSource::OutlivedBackup)
    }

    /// Whether losing this id is only reported, and blocks no write.
    pub fn only_warns(&self) -> bool {
        matches!(self.source, RecordSource::OutlivedBackup)
    }
}

/// Returns the ids in a status: the missing versions, the accepted earlier one, the last applied one, and the
/// subject's latest.
pub fn in_status<'a>(
    schema: &'a Schema,
    status: &'a SchemaStatus,
    has_contexts: bool,
) -> impl Iterator<Item = IdRecord<'a>> {
    let subject = subject_of(schema, status);
    let context = id_space(subject, has_contexts);
    let known = |number, version, recorded, last_seen| IdRecord {
        id: Id { context, number },
        subject,
        version,
        other_subjects: &[],
        schema_type: schema.spec.schema_type,
        recorded,
        source: RecordSource::Status(schema),
        last_seen,
    };

    let mut missing = Vec::new();
    for MissingVersion { id, version, fingerprint, stored, references } in &status.missing_versions {
        let recorded = RecordedSchema::Fingerprint { sent: fingerprint, stored: stored.as_deref(), references, schema };
        missing.push(known(*id, *version, recorded, LastSeen::Gone));
    }

    let applied = match &status.last_applied {
        Some(applied) if !is_listed_as_missing(status, applied.id, &applied.fingerprint) => {
            let stored = applied.stored.as_deref();
            let recorded = RecordedSchema::Fingerprint {
                sent: &applied.fingerprint,
                stored,
                references: &status.references,
                schema,
            };
            Some(known(applied.id, applied.version, recorded, LastSeen::Live))
        }
        _ => None,
    };

    let earlier = match (status.earlier_version, &status.earlier_schema) {
        (Some(earlier), Some(accepted)) if !is_listed_as_missing(status, earlier.id, &accepted.fingerprint) => {
            // Every release has made this record from a read.
            let sent = accepted.fingerprint.as_str();
            let stored = Some(accepted.stored.as_deref().unwrap_or(sent));
            let recorded = RecordedSchema::Fingerprint { sent, stored, references: &accepted.references, schema };
            Some(known(earlier.id, earlier.version, recorded, LastSeen::Live))
        }
        // The status of an earlier release has only the id.
        (Some(earlier), None) => Some(known(earlier.id, earlier.version, RecordedSchema::Nothing, LastSeen::Live)),
        _ => None,
    };

    let applied_id = status.last_applied.as_ref().map(|applied| applied.id);
    let latest = match (status.id, status.latest_version) {
        (Some(id), Some(version)) if Some(id) != applied_id => {
            Some(known(id, version, RecordedSchema::Nothing, LastSeen::Live))
        }
        _ => None,
    };

    // A dry run invents ids that are negative.
    missing.into_iter().chain(earlier).chain(applied).chain(latest).filter(|known| known.id.number >= 0)
}

/// Returns the id in a consumer's status, unless a loss was accepted since. A status of an earlier release does not say
/// that, so its id counts only once it has been read again.
pub fn of_consumer<'a>(
    status: &'a SchemaConsumerStatus,
    annotations: &Annotations,
    has_contexts: bool,
) -> Option<IdRecord<'a>> {
    let epoch = status.registry_epoch.as_ref()?;
    if annotations.epoch.as_ref().is_some_and(|current| current != epoch) {
        return None;
    }
    let subject = status.alias_of.as_ref().or(status.subject.as_ref())?;
    let subject = Subject::strip_default_context(subject);
    Some(IdRecord {
        // A dry run invents ids that are negative.
        id: Id { context: id_space(subject, has_contexts), number: status.id.filter(|id| *id >= 0)? },
        subject,
        version: status.latest_version?,
        other_subjects: &[],
        schema_type: SchemaType::default(),
        recorded: RecordedSchema::Nothing,
        source: RecordSource::Consumer,
        last_seen: LastSeen::Live,
    })
}

/// Returns the Schema's subject, without the prefix of the default context.
pub fn subject_of<'a>(schema: &'a Schema, status: &'a SchemaStatus) -> &'a str {
    let subject = status.subject.as_ref().or(schema.spec.subject.as_ref()).or(schema.metadata.name.as_ref());
    let Some(subject) = subject else { return "" };
    Subject::strip_default_context(subject)
}

fn is_listed_as_missing(status: &SchemaStatus, id: i64, fingerprint: &str) -> bool {
    status.missing_versions.iter().any(|missing| missing.id == id && missing.fingerprint == fingerprint)
}

/// The annotations of a registry resource with which a user accepts a loss, or declares ids deleted.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Annotations {
    /// The value of the accept-identity annotation. A user accepts a loss of ids by changing it. Each Schema's status
    /// records the value under which it was written.
    pub epoch: Option<String>,
    pub deleted_ids: IdSet,
    /// Why the deleted-ids annotation is ignored.
    pub error: Option<IdSetError>,
}

impl Annotations {
    pub fn of(registry: &SchemaRegistry) -> Annotations {
        let value = |name| registry.metadata.annotations.as_ref()?.get(name);
        let epoch = value(ACCEPT_IDENTITY_ANNOTATION).map(|epoch| one_line(epoch, Limit::Bytes(MAX_EPOCH)));
        match value(DELETED_IDS_ANNOTATION).map(|ids| ids.parse()) {
            None => Annotations { epoch, ..Annotations::default() },
            Some(Ok(deleted_ids)) => Annotations { epoch, deleted_ids, error: None },
            Some(Err(error)) => Annotations { epoch, deleted_ids: IdSet::default(), error: Some(error) },
        }
    }

    /// Whether the ids in a status count, which they do unless a loss was accepted after it was written. Removing the
    /// annotation accepts nothing, so then every status counts.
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
