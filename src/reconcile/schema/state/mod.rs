//! The in-memory state of one Schema between reconciles.

mod caches;
mod timers;
mod writes;

use std::sync::Arc;

pub use self::caches::*;
pub use self::timers::Timers;
pub use self::writes::*;
use crate::api::{Level, SchemaStatus};
use crate::findings::Sentence;
use crate::reconcile::WrittenStatus;
use crate::schema::{CanonicalForm, Fingerprint, TextError, Version};

/// The canonical form and fingerprint of a spec, or its parse error.
pub type ReadForm = Result<(Arc<CanonicalForm>, Fingerprint), TextError>;

/// Its own fields are what the last reconciles saw, so that the next one can tell what has changed.
#[derive(Debug, Default)]
pub struct SchemaState {
    pub caches: Caches,
    pub timers: Timers,
    pub writes: Writes,
    /// Whether this resource has created its subject, and has not been in sync since.
    pub(crate) is_subject_new: bool,
    /// The status as last written by this process.
    pub written: Option<WrittenStatus<SchemaStatus>>,
    /// The form of the spec at a generation.
    pub form: Option<(i64, ReadForm)>,
    /// The SHA-256 of the text behind `form`. Text in a ConfigMap changes without a new generation.
    pub(crate) text_digest: [u8; 32],
    /// Whether the spec was edited and has not been in sync since. Stays set if a reconcile fails after the edit.
    pub(crate) has_pending_edit: bool,
    /// What the engine found in the spec when the registry last returned an error for it.
    pub(crate) cause_of_failure: Option<Sentence>,
    /// The generation whose override the registry did not accept.
    pub(crate) override_failed: Option<i64>,
    /// The generation whose override the registry rejected although it had `force=true`.
    pub(crate) force_ignored: Option<i64>,
    /// The version that this resource had applied before the latest one.
    pub(crate) applied_before: Option<Version>,
    /// The number of old pods that held the change at the last look.
    pub(crate) old_pods: Option<usize>,
    /// The version and id that producers write, if the last look did not find them.
    pub(crate) deleted_in_use: Option<(Version, i64)>,
    /// The candidate and level of the last reported rejection.
    pub(crate) rejected_under: Option<(Fingerprint, Level)>,
    /// The registry's last rejection, reused until something changes.
    pub(crate) rejection: Option<Box<super::rejection::CachedRejection>>,
    /// Whether a user has requested a reconcile, which has had no result yet.
    pub(crate) has_open_request: bool,
    /// Whether the registry has refused a delete as read-only.
    pub(crate) was_read_only: bool,
    /// The version list when the latest version was last evaluated.
    pub evaluated_versions: Option<Vec<Version>>,
}

impl SchemaState {
    /// Remembers a reported rejection, which later statuses may overwrite before the change is registered.
    pub(crate) fn record_rejection(&mut self, status: &SchemaStatus) {
        if let Some(compatibility) = &status.compatibility
            && compatibility.compatible == Some(false)
            && let Some(level) = compatibility.level
            && let Some(candidate) = &status.candidate
        {
            self.rejected_under = Some((Fingerprint::from_status(candidate), level));
        }
    }

    /// Resets the absence timers after a failed read.
    pub fn nothing_was_read(&mut self) {
        self.timers.forget_absences();
        if let Some(write) = &mut self.writes.unread_write {
            write.absent_since = None;
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

    use crate::api::SchemaType;
    use crate::reconcile::index::ownership::Claim;
    use crate::reconcile::schema::observed::{ConfigView, RegistryView, Spec};
    use crate::reconcile::schema::{Applied, Change, Observed};
    use crate::registry::Stored;
    use crate::schema::{SchemaId, Subject};

    fn stored(version: i64, id: i64) -> Stored {
        Stored {
            subject: "orders-value".into(),
            version: Version::new(version).unwrap(),
            id: SchemaId(id),
            schema_type: SchemaType::Avro,
            text: "\"int\"".into(),
            references: Vec::new(),
            properties: Default::default(),
        }
    }

    fn observed(spec: &str) -> Observed {
        seen_with(CanonicalForm::read(SchemaType::Avro, spec).unwrap().fingerprint(), None)
    }

    /// The observation before the registry is read.
    pub fn seen_with(spec: Fingerprint, last_applied: Option<Applied>) -> Observed {
        Observed {
            policies: None,
            deadline: None,
            generation: 1,
            now: Time(k8s_openapi::jiff::Timestamp::UNIX_EPOCH),
            paused_by: None,
            claim: Claim::Owner,
            spec: Spec {
                subject: Subject::parse("orders-value"),
                schema_type: SchemaType::Avro,
                fingerprint: Ok(spec),
                adoption: crate::api::Adoption::IfLatest,
                drift_policy: crate::api::DriftPolicy::Report,
                ready_when: Default::default(),
                is_key: false,
            },
            last_applied,
            unsettled_before: false,
            reverts: Vec::new(),
            registry_name: "default".into(),
            registry: RegistryView::NotLooked,
            timings: Default::default(),
            may_be_tightened: None,
            config: ConfigView::Settled,
            undefined: None,
            inputs: Default::default(),
            settings: Default::default(),
            contract: Default::default(),
            provenance: Default::default(),
            unread_write: None,
            missing: None,
            grace_left: None,
            answer: None,
            judged: None,
            acknowledged: Vec::new(),
            consumers: Default::default(),
            failed: None,
        }
    }

    #[test]
    fn write_of_an_earlier_spec_is_recognized_by_id_or_fingerprint() {
        let int = CanonicalForm::read(SchemaType::Avro, "\"int\"").unwrap();
        let record_write = |id: Option<i64>| Writes {
            unread_write: Some(UnreadWrite {
                fingerprint: int.fingerprint(),
                id: id.map(SchemaId),
                said: None,
                timed_out: false,
                change: Change::Next,
                absent_since: None,
            }),
            ..Writes::default()
        };
        let shown = |mut state: Writes, form: Option<&CanonicalForm>| {
            let observed = observed("\"long\"");
            assert!(state.has_earlier_write(&observed));
            let applied = state.confirm_earlier_write(&stored(3, 7), form);
            assert_eq!(state.unread_write.is_none(), applied.is_some());
            applied
        };
        let long = CanonicalForm::read(SchemaType::Avro, "\"long\"").unwrap();
        let ours = |stored: Option<&CanonicalForm>| {
            let stored = stored.map(CanonicalForm::fingerprint);
            Some(Applied { fingerprint: int.fingerprint(), version: Version::new(3).unwrap(), id: SchemaId(7), stored })
        };
        assert_eq!(shown(record_write(None), Some(&int)), ours(Some(&int)), "by its form");
        assert_eq!(shown(record_write(Some(7)), Some(&long)), ours(Some(&long)), "by its id");
        assert_eq!(shown(record_write(None), Some(&long)), None, "someone else's");
        assert_eq!(shown(record_write(Some(8)), None), None, "someone else's, which cannot be read");
        assert!(!record_write(None).has_earlier_write(&observed("\"int\"")), "the present spec is read back as ever");
    }
}
