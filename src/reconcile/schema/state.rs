//! The in-memory state of one Schema between reconciles.
//!
//! A write moves from `unread_write` (sent) to `shown` and `unreported` (a read has returned it), and is forgotten once
//! status records it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use super::level_denial::LevelDenial;
use super::observed::{ConsumerVerdicts, Sameness, SubjectSnapshot, Unread};
use super::override_pause::OverridePause;
use super::{Applied, Change, Evaluation, Observed};
use crate::api::{Level, ReferenceStatus, SchemaStatus, UnansweredWrite};
use crate::compat::model::profile::Policy;
use crate::findings::Sentence;
use crate::reconcile::consumer::impact::Consumer;
use crate::reconcile::history::Texts;
use crate::reconcile::producer::running_builds::ComparedVersion;
use crate::reconcile::settings::Tracker;
use crate::reconcile::{FailedWrite, Failures, InputError, RunSettings, WrittenStatus};
use crate::registry::contract::Contract;
use crate::registry::{Candidate, Placement, Stored};
use crate::schema::{CanonicalForm, Fingerprint, SchemaId, Subject, TextError, Version};

/// The canonical form and fingerprint of a spec, or its parse error.
pub type ReadForm = Result<(Arc<CanonicalForm>, Fingerprint), TextError>;

/// The in-memory state of one Schema between reconciles.
#[derive(Debug, Default)]
pub struct SchemaState {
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
    /// Set while `spec.override` is not retried after a permanent error.
    pub(super) override_pause: Option<Box<OverridePause>>,
    /// The current input error, and when it first occurred.
    pub(crate) input_error: Option<(InputError, Instant)>,
    /// Cached verdicts on the Schemas that reference this one.
    pub(crate) dependents: DependentVerdicts,
    /// The verdicts on the consumers that the latest version affects.
    pub(crate) consumers: Option<Box<(ConsumersKey, ConsumerVerdicts)>>,
    /// The version that this resource had applied before the latest one.
    pub(crate) applied_before: Option<Version>,
    /// Since when a consumer that blocks the change, according to status, has been missing.
    pub(crate) blocker_missing_since: Option<Instant>,
    /// The number of old pods that held the change at the last look.
    pub(crate) old_pods: Option<usize>,
    /// The version and id that producers write, if the last look did not find them.
    pub(crate) deleted_in_use: Option<(Version, i64)>,
    /// Since when reads have returned an older latest version than the status has.
    regressed_since: Option<Instant>,
    /// The candidate and level of the last reported rejection.
    pub(crate) rejected_under: Option<(Fingerprint, Level)>,
    /// The registry's last rejection, reused until something changes.
    pub(crate) rejection: Option<Box<super::rejection::CachedRejection>>,
    /// Cached to check whether producers still find these versions. Only for a Schema with `metadata` or a `ruleSet`.
    pub(crate) recent_versions: Option<Box<RecentVersions>>,
    /// The last search of the history for the spec.
    pub(crate) search: Option<OlderVersionSearch>,
    /// Whether the subject's last versions only repeat earlier ones, for a generation and a latest version.
    pub(crate) alternates: Option<((i64, Version, SchemaId), bool)>,
    /// Whether a user has requested a reconcile, which has had no result yet.
    pub(crate) has_open_request: bool,
    /// The writes of the subject's settings.
    pub(crate) settings: Tracker,
    /// Whether an override may have left the subject's level at NONE.
    pub(crate) journal: Journal,
    /// The last delete that the registry accepted.
    pub(crate) deleted: Option<Delete>,
    /// Whether the registry has refused a delete as read-only.
    pub(crate) was_read_only: bool,
    /// Since when a subject that is to be deleted has been absent.
    pub(crate) absent_since: Option<Instant>,
    /// A write that has not been read back.
    pub unread_write: Option<UnreadWrite>,
    /// The entry in `status.unansweredWrites` that stands for an accepted write until it is read back.
    pub(crate) unread_entry: Option<UnansweredWrite>,
    /// The requests behind `status.unansweredWrites`, because the registry may store a text in another spelling.
    pub(crate) unanswered_requests: Vec<SentSchema>,
    /// A write of the current spec that has just been read back.
    pub shown: Option<Change>,
    /// Since when the last applied version has been missing.
    missing_since: Option<Instant>,
    /// Since when an id has been gone that status does not list as missing.
    pub(crate) id_gone_since: Option<Instant>,
    /// A registered version that is not in status yet.
    pub unreported: Option<Applied>,
    /// The id that the registry returned for a candidate.
    pub taken_as: Option<(Fingerprint, SchemaId)>,
    /// The last observed level, and when it changed.
    level: Option<(Level, Option<Instant>)>,
    /// The cached versions, while a change is pending.
    pub texts: Texts,
    /// The engine's last inputs and result.
    pub judged: Option<(EvaluationKey, Evaluation)>,
    /// The version list when the latest version was last evaluated.
    pub evaluated_versions: Option<Vec<Version>>,
    /// The registry's errors for a candidate at a level.
    pub failures: Failures<(Fingerprint, Level)>,
    /// The requests that timed out for a text digest and generation, since its last result.
    pub(crate) timeouts: Failures<([u8; 32], i64)>,
    /// The last write of `spec.compatibility`, if the account was not allowed to make it.
    pub(crate) level_denial: Option<LevelDenial>,
    /// Reverts that may not be in status yet.
    pub reverts: Vec<Time>,
}

/// The content of a register request.
#[derive(Debug)]
pub(crate) struct SentSchema {
    pub fingerprint: Fingerprint,
    pub candidate: Candidate,
    pub references: Vec<ReferenceStatus>,
    pub contract: Contract,
}

/// The newest versions of a subject as they were last read.
#[derive(Debug)]
pub(crate) struct RecentVersions {
    pub latest_id: SchemaId,
    pub numbers: Vec<Version>,
    pub versions: Vec<ComparedVersion>,
}

/// What this process knows about an override, which records the level in status, lowers it to NONE for one request, and
/// restores it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Journal {
    /// An earlier process wrote the record, and may still have requests in flight.
    #[default]
    Inherited,
    /// The level may be NONE.
    Open,
    /// The level has not been lowered, or is restored.
    Closed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delete {
    Soft,
    Permanent,
}

/// A write that has not been read back.
#[derive(Debug)]
pub struct UnreadWrite {
    /// The fingerprint that was sent. The spec may have changed since.
    pub fingerprint: Fingerprint,
    /// The id in the response, if there was one.
    pub id: Option<SchemaId>,
    /// The request's error. None if the registry accepted it.
    pub said: Option<String>,
    /// Whether the request timed out.
    pub(crate) timed_out: bool,
    pub change: Change,
    /// The time of the first read that did not return it.
    pub absent_since: Option<Instant>,
}

impl SchemaState {
    /// For how long the latest version has been older than `last_read`.
    pub(crate) fn regressed_for(
        &mut self,
        reading: &SubjectSnapshot,
        last_read: Option<Version>,
        now: Instant,
    ) -> Option<Duration> {
        // None sorts first, so a subject that has lost all versions counts as older.
        let is_older = reading.latest.as_ref().map(|latest| latest.version) < last_read;
        if !is_older {
            self.regressed_since = None;
            return None;
        }
        Some(now.duration_since(*self.regressed_since.get_or_insert(now)))
    }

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

    /// Forgets the writes that a saved status now records. `reported` is its `lastApplied`.
    pub(crate) fn confirm_reported(&mut self, reported: Option<&Applied>) {
        self.reverts.clear();
        if let Some(reported) = reported {
            self.unreported.take_if(|applied| applied.version == reported.version && applied.id == reported.id);
        }
    }

    /// How long the same input error has been observed.
    pub(crate) fn input_error_age(&mut self, error: &InputError, run: RunSettings) -> Duration {
        let now = Instant::now();
        let since = match &self.input_error {
            Some((previous, since)) if previous == error => *since,
            _ => now,
        };
        self.input_error = Some((error.clone(), since));
        run.waited(now.duration_since(since))
    }

    /// The registry's last error for the current spec.
    pub fn failed(&self, observed: &Observed, now: Instant) -> Option<FailedWrite> {
        self.failures.of(&failure_key(observed)?, now)
    }

    /// Records a registry error for the current spec.
    pub fn fail(&mut self, observed: &Observed, message: String, now: Instant) {
        self.record_failure(observed, message, now, /* is_outage */ false);
    }

    pub(crate) fn record_failure(&mut self, observed: &Observed, message: String, now: Instant, is_outage: bool) {
        if let Some(key) = failure_key(observed) {
            let jitter = fastrand::f64();
            self.failures.record(key, message, now, jitter, is_outage);
        }
    }

    /// Marks the latest version as equal to the spec if registering the spec returned that version's id. The registry
    /// then treats the two texts as one schema, even if its lookup endpoint does not say so.
    pub fn as_taken(&mut self, observed: &Observed, mut reading: SubjectSnapshot) -> SubjectSnapshot {
        let Some((candidate, id)) = &self.taken_as else { return reading };
        let Some(latest) = &mut reading.latest else { return reading };
        if observed.spec.fingerprint.as_ref() != Ok(candidate) || latest.id != *id {
            return reading;
        }

        self.taken_as = None;
        if latest.sameness == Sameness::Other && latest.schema_type == observed.spec.schema_type {
            latest.sameness = Sameness::SameToRegistry;
        }
        reading
    }

    /// Whether an unconfirmed write belongs to an earlier spec.
    pub fn has_earlier_write(&self, observed: &Observed) -> bool {
        self.unread_write.as_ref().is_some_and(|write| observed.spec.fingerprint.as_ref() != Ok(&write.fingerprint))
    }

    /// Confirms a write that was sent before the spec was edited again, if it became `latest`, whose form is `form`.
    pub(crate) fn confirm_earlier_write(&mut self, latest: &Stored, form: Option<&CanonicalForm>) -> Option<Applied> {
        let write = self.unread_write.take_if(|write| {
            write.id == Some(latest.id) || form.is_some_and(|form| form.fingerprint() == write.fingerprint)
        })?;
        self.forget_unread_entry(&write.fingerprint);
        self.unreported = Some(Applied::of(write.fingerprint, latest, form));
        self.unreported.clone()
    }

    fn forget_unread_entry(&mut self, read_back: &Fingerprint) {
        let is_its_entry = |entry: &mut UnansweredWrite| entry.fingerprint.as_deref() == Some(read_back.as_str());
        if let Some(entry) = self.unread_entry.take_if(is_its_entry) {
            self.settings.unanswered.remove(&entry);
        }
    }

    /// Returns the pending write. If this snapshot confirms it, moves it to `shown` instead.
    pub fn unread(&mut self, observed: &Observed, reading: &SubjectSnapshot, now: Instant) -> Option<Unread> {
        let is_of_earlier_spec = self.has_earlier_write(observed);
        let write = self.unread_write.as_mut()?;
        let is_latest = reading.latest.as_ref().is_some_and(|latest| latest.is_spec());
        // An appended version also counts if another client has already registered a newer one.
        let is_confirmed =
            is_latest || (write.change.placement() == Placement::Append && reading.spec_at.is_some() && !reading.lags);
        let absent = now.duration_since(*write.absent_since.get_or_insert(now));
        // `confirm_earlier_write` confirms a write of an earlier spec. Here it can only time out.
        let is_settled = if is_of_earlier_spec { absent >= observed.timings.readback_timeout } else { is_confirmed };
        if is_settled {
            self.shown = if is_of_earlier_spec { None } else { Some(write.change) };
            if let Some(write) = self.unread_write.take()
                && !is_of_earlier_spec
            {
                self.forget_unread_entry(&write.fingerprint);
            }
            return None;
        }
        Some(Unread { lasted: absent, said: write.said.clone() })
    }

    /// Resets the absence timers after a failed read.
    pub fn nothing_was_read(&mut self) {
        self.regressed_since = None;
        self.missing_since = None;
        self.id_gone_since = None;
        if let Some(write) = &mut self.unread_write {
            write.absent_since = None;
        }
    }

    /// The pending write, after a failed read.
    pub fn still_unread(&self) -> Option<Unread> {
        self.unread_write.as_ref().map(|write| Unread { lasted: Duration::ZERO, said: write.said.clone() })
    }

    /// Whether the last read lacked the last applied version.
    pub fn misses_applied(&self) -> bool {
        self.missing_since.is_some()
    }

    /// For how long the last applied version has been missing.
    pub fn missing_for(&mut self, reading: &SubjectSnapshot, now: Instant) -> Option<Duration> {
        if !reading.lacks_own_version() {
            self.missing_since = None;
            return None;
        }
        Some(now.duration_since(*self.missing_since.get_or_insert(now)))
    }

    /// The time since this process saw the level change.
    pub fn level_age(&mut self, level: Level, now: Instant) -> Option<Duration> {
        match &mut self.level {
            Some((known, since)) if *known == level => since.map(|since| now.duration_since(since)),
            Some(known) => {
                *known = (level, Some(now));
                Some(Duration::ZERO)
            }
            None => {
                // The first observation is not a change.
                self.level = Some((level, None));
                None
            }
        }
    }
}

/// The key under which failures are counted. Includes the level, because the same schema may succeed under another one.
fn failure_key(observed: &Observed) -> Option<(Fingerprint, Level)> {
    Some((observed.spec.fingerprint.as_ref().ok()?.clone(), observed.reading()?.level.level))
}

/// The level of one comparison.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LevelToCheck {
    pub level: Level,
    /// Whether only the operator enforces it, and the registry does not.
    pub is_operator_only: bool,
}

/// The cache key of an engine result.
#[derive(Debug, PartialEq)]
pub struct EvaluationKey {
    pub(crate) candidate: Option<Fingerprint>,
    pub(crate) history: Vec<(Version, Option<SchemaId>)>,
    pub(crate) to_check: LevelToCheck,
    pub(crate) policy: Policy,
    pub(crate) profile: &'static str,
}

/// The cache key of the consumer verdicts: the latest version, and each consumer with the hash of its inputs.
pub(crate) type ConsumersKey = (Option<(Version, SchemaId)>, Vec<(Consumer, u64)>);

/// A search of the history: its inputs and its result.
pub type OlderVersionSearch = (SearchKey, MatchingVersions);

/// Everything that a search of the history depends on.
#[derive(Debug, PartialEq)]
pub struct SearchKey {
    pub spec: Fingerprint,
    pub latest_id: SchemaId,
    pub versions: Vec<Version>,
    pub compares_content: bool,
}

/// The newest older versions that match the spec.
#[derive(Clone, Copy, Debug, Default)]
pub struct MatchingVersions {
    /// The newest version with the spec's schema and contract.
    pub spec: Option<Version>,
    /// The newest version with the spec's schema, ignoring its contract.
    pub schema: Option<Version>,
    /// The newest version that differs from the spec only in the numbers of the versions that it references.
    pub content: Option<Version>,
}

/// The first violation of each dependent, if it has one.
pub type DependentVerdicts = HashMap<DependentKey, Option<Sentence>>;

/// Everything that the verdict on one dependent depends on.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct DependentKey {
    pub(crate) candidate: Fingerprint,
    pub(crate) subject: Subject,
    pub(crate) version: Version,
    pub(crate) level: Level,
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::api::SchemaType;
    use crate::reconcile::index::ownership::Claim;
    use crate::reconcile::schema::observed::{ConfigView, RegistryView, Spec};
    use crate::schema::Subject;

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
        let record_write = |id: Option<i64>| SchemaState {
            unread_write: Some(UnreadWrite {
                fingerprint: int.fingerprint(),
                id: id.map(SchemaId),
                said: None,
                timed_out: false,
                change: Change::Next,
                absent_since: None,
            }),
            ..SchemaState::default()
        };
        let shown = |mut state: SchemaState, form: Option<&CanonicalForm>| {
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
