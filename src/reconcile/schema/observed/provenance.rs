//! What a Schema's stored status says, and how far it can be trusted.

use std::time::Duration;

use crate::api::{EarlierVersion, Level, UnansweredWrite};
use crate::compat::diff::Changes;
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint, SchemaId, Version};

/// How far the stored status and the last read can be trusted.
#[derive(Clone, Debug, Default)]
pub struct Provenance {
    /// The resource's `metadata.uid`.
    pub(crate) uid: Option<String>,
    /// Whether the operator did not write the stored status for this object.
    pub(crate) is_restored: bool,
    /// Whether the stored status is about another generation.
    pub(crate) is_edited: bool,
    /// The registry resource's accept-identity annotation, with which a user accepts a replaced or wiped registry.
    pub(crate) epoch: Option<String>,
    /// None if the ids in the stored status were not checked.
    pub(crate) recorded_ids: Option<RecordedIds>,
    /// The latest version according to the stored status.
    pub(crate) last_read: Option<Version>,
    /// For how long reads have returned a latest version older than `last_read`.
    pub(crate) regressed_for: Option<Duration>,
    /// The candidate's fingerprint, if the stored status was written while a change was in progress.
    pub(crate) interrupted: Option<Fingerprint>,
    /// The next `status.unansweredWrites`.
    pub(crate) unanswered_writes: Vec<UnansweredWrite>,
    pub(crate) former: FormerFingerprints,
    /// In the `apply` command, the latest version at the time of planning. 0 if the subject had none.
    pub(crate) planned_on: Option<i64>,
    /// Set for a new resource whose text is none of the subject's versions, unless it has `adoption: Update`.
    pub(crate) takeover: Option<Takeover>,
    /// The earlier version that the stored status has accepted. The spec may have been edited since.
    pub(crate) accepted_earlier: Option<EarlierVersion>,
    /// Whether the spec still has the text and references of that version.
    pub(crate) is_accepted_text: bool,
    /// The fingerprints with which the spec is that version and has had no edit since.
    pub(crate) settled_as: Vec<Fingerprint>,
    /// The reason of the stored status, if that is Stalled at this generation.
    pub(crate) stalled_for: Option<String>,
    /// Whether the stored status has a final result for the present spec and text, which an outage does not replace.
    pub(crate) has_standing_verdict: bool,
    /// The version that producers write, if it was deleted while an edit cannot be registered.
    pub(crate) deleted_in_use: Option<Version>,
    /// Whether an outage hides that.
    pub(crate) is_use_unknown: bool,
    /// Whether the stored status is Ready because of the accepted earlier version.
    pub(crate) is_ready_at_earlier: bool,
    /// Whether the stored status has the condition Drifted.
    pub(crate) has_reported_drift: bool,
    /// Set if the spec is an earlier version, and the subject's last versions only repeat earlier ones.
    pub(crate) alternation: Option<Alternation>,
    /// Set after planning, if the result is about another version than the spec.
    pub(crate) other_version: Option<OtherVersion>,
}

impl Provenance {
    pub(crate) fn has_unconfirmed_gone_id(&self) -> bool {
        self.recorded_ids.as_ref().is_some_and(|ids| ids.is_unconfirmed)
    }
}

/// Whether a subject that keeps returning to its earlier texts may do so once more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alternation {
    Stopped,
    /// A user has requested a reconcile.
    Permitted,
}

/// What a user needs to act on a latest version that is not the spec, or on a missing one.
#[derive(Clone, Debug)]
pub struct OtherVersion {
    /// The changes from the latest version to the spec, if they are known.
    pub changes_to_spec: Option<Changes>,
    /// Prints the text of the latest version.
    pub fetch_command: String,
    pub restore_command: String,
    pub needs_credentials: bool,
}

/// What would happen if a new resource registered its text after the latest version.
#[derive(Clone, Debug)]
pub struct Takeover {
    /// Whether the change could break a consumer that reads every field. Also true if that is unknown.
    pub may_break_readers: bool,
    /// The soft-deleted version that has the same text.
    pub deleted_as: Option<i64>,
    /// The level that the change is known to violate.
    pub violated_level: Option<Level>,
    /// Whether the registry lacks known ids, so that it may once have had this text.
    pub may_be_rolled_back: bool,
}

/// What became of the ids in the stored status.
#[derive(Clone, Debug, Default)]
pub struct RecordedIds {
    pub missing_versions: Vec<crate::api::MissingVersion>,
    /// Whether the last applied id no longer stands for its schema, even if a user has accepted that loss.
    pub is_applied_id_gone: bool,
    /// The same for the id of the accepted earlier version.
    pub is_earlier_id_gone: bool,
    /// Whether an id has been gone so briefly that a lagging node may explain it.
    pub is_unconfirmed: bool,
}

/// Other fingerprints by which `spec.override` may name the spec and the latest version, such as those of the hash
/// algorithm of an earlier release.
#[derive(Clone, Debug, Default)]
pub(crate) struct FormerFingerprints {
    pub spec: Option<Fingerprint>,
    pub latest: Option<Fingerprint>,
    /// The last applied spec's current fingerprint, and the old one that status stores instead.
    pub kept: Option<(Fingerprint, Fingerprint)>,
}

/// The version that the resource last registered or adopted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    pub fingerprint: Fingerprint,
    pub version: Version,
    pub id: SchemaId,
    /// The fingerprint of the text that a read of this version returned. None if that text does not parse, or if an
    /// earlier release made the record.
    pub stored: Option<Fingerprint>,
}

impl Applied {
    /// The record of a version that was just read, and has this `form`. `fingerprint` is that of the spec behind it.
    pub(crate) fn of(fingerprint: Fingerprint, read: &Stored, form: Option<&CanonicalForm>) -> Applied {
        Applied { fingerprint, version: read.version, id: read.id, stored: form.map(CanonicalForm::fingerprint) }
    }
}

/// A write that has not been read back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// For how long reads have not returned it.
    pub lasted: Duration,
    /// The request's error. None if the registry accepted it.
    pub said: Option<String>,
}
