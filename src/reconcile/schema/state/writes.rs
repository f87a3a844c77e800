//! The writes of a Schema that status does not record yet.
//!
//! A write moves from `unread_write` (sent) to `shown` and `unreported` (a read has returned it), and is forgotten once
//! status records it.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use crate::api::{ReferenceStatus, UnansweredWrite};
use crate::reconcile::schema::observed::{Sameness, SubjectSnapshot, Unread};
use crate::reconcile::schema::{Applied, Change, Observed};
use crate::reconcile::settings::Tracker;
use crate::registry::contract::Contract;
use crate::registry::{Candidate, Placement, Stored};
use crate::schema::{CanonicalForm, Fingerprint, SchemaId};

#[derive(Debug, Default)]
pub struct Writes {
    /// The writes of the subject's settings.
    pub(crate) settings: Tracker,
    /// Whether an override may have left the subject's level at NONE.
    pub(crate) journal: Journal,
    /// The last delete that the registry accepted.
    pub(crate) deleted: Option<Delete>,
    /// A write that has not been read back.
    pub unread_write: Option<UnreadWrite>,
    /// The entry in `status.unansweredWrites` that stands for an accepted write until it is read back.
    pub(crate) unread_entry: Option<UnansweredWrite>,
    /// The requests behind `status.unansweredWrites`, because the registry may store a text in another spelling.
    pub(crate) unanswered_requests: Vec<SentSchema>,
    /// A write of the current spec that has just been read back.
    pub shown: Option<Change>,
    /// A registered version that is not in status yet.
    pub unreported: Option<Applied>,
    /// The id that the registry returned for a candidate.
    pub taken_as: Option<(Fingerprint, SchemaId)>,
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

impl Writes {
    /// Forgets the writes that a saved status now records. `reported` is its `lastApplied`.
    pub(crate) fn confirm_reported(&mut self, reported: Option<&Applied>) {
        self.reverts.clear();
        if let Some(reported) = reported {
            self.unreported.take_if(|applied| applied.version == reported.version && applied.id == reported.id);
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

    /// The pending write, after a failed read.
    pub fn still_unread(&self) -> Option<Unread> {
        self.unread_write.as_ref().map(|write| Unread { lasted: Duration::ZERO, said: write.said.clone() })
    }
}
