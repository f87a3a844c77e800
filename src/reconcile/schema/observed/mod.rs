//! The input of the `Schema` planner: plain data, collected by `observe`.

mod consumers;
mod overrides;
mod provenance;
mod registry;
mod settings;

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{
    Acknowledgement, Adoption, BrokenDependent, DriftPolicy, Follow, Level, ReadyWhen, Reason, ReferenceStatus,
    SchemaType,
};
use crate::compat::advice::Loss;
use crate::compat::diff::Changes;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::policy::{PolicyReview, Violation};
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::common::missing_registry::Alternatives;
use crate::reconcile::schema::Evaluation;
use crate::reconcile::schema::references::DeclaredReference;
use crate::reconcile::schema::unusable::UnusableText;
use crate::reconcile::unanswered::{Content, is_awaited};
use crate::reconcile::{Claim, FailedWrite, InputError, Timings};
use crate::registry::LevelSource;
use crate::schema::{Fingerprint, Subject, SubjectError, TextError, Version};

pub use crate::compat::verdicts::Answer as EngineAnswer;
pub use consumers::{ConsumerVerdicts, Consumers};
pub use provenance::{Alternation, Applied, OtherVersion, Provenance, RecordedIds, Takeover, Unread};
pub use registry::{Answer, EarlierMatch, Latest, RegistryView, Sameness, SubjectSnapshot};
pub use settings::{Bypass, ConfigView, ContractState, Findability, LevelRead, Levels, OverrideDenial, SettingsState};

/// Everything that the planner may use.
#[derive(Clone, Debug)]
pub struct Observed {
    pub generation: i64,
    pub now: Time,
    pub timings: Timings,
    /// The paused object, if any: this resource or its registry resource.
    pub paused_by: Option<String>,
    /// Whether this resource owns the subject, or another one does.
    pub claim: Claim,
    pub spec: Spec,
    /// The version that the resource last registered or adopted.
    pub last_applied: Option<Applied>,
    /// Whether the current status is outdated or transient, and so must be replaced even during an outage.
    pub unsettled_before: bool,
    /// The times of reverts within the last hour.
    pub reverts: Vec<Time>,
    pub registry_name: String,
    pub registry: RegistryView,
    /// How much longer to wait in case the same apply sets a stricter level.
    pub may_be_tightened: Option<Duration>,
    /// Whether the level of the subject's SubjectConfig is in effect.
    pub config: ConfigView,
    /// The error for an undefined name in a spec that is not registered yet.
    pub undefined: Option<String>,
    /// The state of its ConfigMap, references and dependents.
    pub inputs: Inputs,
    /// The declared levels and settings, and their state in the registry.
    pub settings: SettingsState,
    /// The declared data contract, relative to the latest version.
    pub contract: ContractState,
    /// How far the stored status and the last read can be trusted.
    pub provenance: Provenance,
    /// A write that has not been read back.
    pub unread_write: Option<Unread>,
    /// For how long the last applied version has been missing.
    pub missing: Option<Duration>,
    /// The time left before a rejection is reported.
    pub grace_left: Option<Duration>,
    /// The registry's answer for the candidate in this reconcile.
    pub answer: Option<Answer>,
    /// The registry's last error for this candidate.
    pub failed: Option<FailedWrite>,
    /// The engine's result for the candidate or, when in sync, for the latest version.
    pub judged: Option<Evaluation>,
    /// `spec.acknowledge`: the advice to leave out of status, and the losses to accept.
    pub acknowledged: Vec<Acknowledgement>,
    /// The consumers of the subject.
    pub consumers: Consumers,
    /// The result of checking a pending edit against the policies. None without one, or if the subject was not read.
    pub policies: Option<PolicyReview>,
    /// Since when the change has waited, if its status is stored.
    pub deadline: Option<Deadline>,
}

/// The state of a Schema's ConfigMap, references and dependents.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// Why the text or a reference is unavailable.
    pub(crate) error: Option<InputError>,
    /// How long that error has lasted.
    pub(crate) error_age: Duration,
    /// How much longer to wait for referenced Schemas from the same apply.
    pub(crate) settling: Option<Duration>,
    /// The registry resources that the namespace may use, if `spec.registryRef` does not resolve.
    pub(crate) other_registries: Alternatives,
    /// Whether the stored status keeps `spec.registryRef` from being corrected.
    pub(crate) has_used_registry: bool,
    pub(crate) config_map_version: Option<String>,
    /// Whether the ConfigMap has another text than the one that a settled status describes.
    pub(crate) has_unreported_text: bool,
    /// A Schema that this one follows with `follow: Always`, and whose edit is not decided yet.
    pub(crate) followed_edit: Option<String>,
    /// The entries of `spec.references`.
    pub(crate) declared: Vec<DeclaredReference>,
    /// The version chosen for each entry of `declared`.
    pub(crate) resolved: Option<Vec<ReferenceStatus>>,
    /// Whether requests with this text keep timing out, so that it is no longer sent.
    pub(crate) times_out: bool,
    /// The time until the text is sent again despite its timeouts. None if it is never sent again.
    pub(crate) timeout_pause: Option<Duration>,
    /// Whether the text uses a JSON Schema draft that the registry cannot compare.
    pub(crate) has_unsupported_draft: bool,
    /// Another format in which the registry already stores, or would store, the same text.
    pub(crate) type_clash: Option<SchemaType>,
    /// Why a text that is not registered yet must not be, although the registry would accept it.
    pub(crate) unusable: Option<UnusableText>,
    /// Set if the spec is registered, and breaks the soft-deleted version before it.
    pub(crate) deleted_version_advice: Option<Warning>,
    /// What the engine finds in a spec for which the registry only returns an error.
    pub(crate) cause_of_failure: Option<Sentence>,
    /// None if the dependents were not evaluated.
    pub(crate) broken_dependents: Option<Vec<BrokenDependent>>,
}

/// The desired state.
#[derive(Clone, Debug)]
pub struct Spec {
    pub subject: Result<Subject, SubjectError>,
    pub schema_type: SchemaType,
    /// The fingerprint, or the parse error.
    pub fingerprint: Result<Fingerprint, TextError>,
    pub adoption: Adoption,
    pub drift_policy: DriftPolicy,
    pub ready_when: Option<ReadyWhen>,
    /// Whether it describes record keys. Their id is part of each key, so it must not change needlessly.
    pub is_key: bool,
}

impl Inputs {
    /// Whether a `follow: Always` reference is behind the newest version of its target, or waits for a new one.
    pub(crate) fn is_following(&self) -> bool {
        self.declared.iter().zip(self.resolved.iter().flatten()).any(|(declared, used)| {
            let is_behind = declared.followed_from(used.version).is_some();
            declared.is_awaited() || (declared.follow == Follow::Always && is_behind)
        })
    }
}

impl Observed {
    /// Whether a last applied version that is gone is registered again.
    pub(crate) fn replaces_missing_version(&self) -> bool {
        self.spec.drift_policy == DriftPolicy::Revert || self.settings.is_disposable
    }

    /// Whether the registry still serves the ids of this resource's versions that are gone.
    pub(crate) fn is_applied_version_soft_deleted(&self) -> bool {
        let Some(ids) = &self.provenance.recorded_ids else { return false };
        !(ids.is_applied_id_gone || (ids.is_earlier_id_gone && self.missing_earlier().is_some()))
    }

    pub(crate) fn missing_earlier(&self) -> Option<Version> {
        self.reading()?.missing_earlier
    }

    /// Whether a write that got no answer is still likely to arrive. One with the content `repeated` does not count.
    pub(crate) fn awaits_write(&self, repeated: Option<Content<'_>>) -> bool {
        is_awaited(&self.provenance.unanswered_writes, repeated, &self.timings, &self.now)
    }

    /// Whether status is Stalled for this reason already. A restart resets the timers that lead to it.
    pub(crate) fn is_stalled_for(&self, reason: Reason) -> bool {
        self.provenance.stalled_for.as_deref() == Some(reason.as_str())
    }

    /// Whether the resource has registered, adopted or accepted a version of its subject.
    pub(crate) fn has_version(&self) -> bool {
        self.last_applied.is_some() || self.provenance.accepted_earlier.is_some()
    }

    /// The subject's level, whether or not its versions were read.
    pub(crate) fn level_read(&self) -> Option<LevelRead> {
        let Some(reading) = self.reading() else { return self.settings.level_alone };
        Some(LevelRead { in_force: reading.level_is_known.then_some(reading.level), management: reading.management })
    }

    /// Whether the subject was read, and has no live version.
    pub(crate) fn is_subject_empty(&self) -> bool {
        self.reading().is_some_and(|reading| reading.latest.is_none())
    }

    /// The violations that keep the pending change from being registered.
    pub(crate) fn blocking_violations(&self) -> impl Iterator<Item = &Violation> {
        self.policies.iter().flat_map(|review| &review.violations).filter(|violation| violation.blocks())
    }

    /// The subject snapshot, if the registry was read.
    pub fn reading(&self) -> Option<&SubjectSnapshot> {
        match &self.registry {
            RegistryView::Read(reading) => Some(reading),
            _ => None,
        }
    }

    /// Whether the engine finds a violation and is allowed to reject.
    pub fn engine_refuses(&self) -> bool {
        let Some((evaluation, reading)) = self.judged.as_ref().zip(self.reading()) else { return false };
        evaluation.answer == EngineAnswer::Incompatible && (reading.engine_binds || evaluation.is_only_check)
    }

    /// The declared level, if the registry does not enforce it.
    pub fn unheld_level(&self) -> Option<Level> {
        match self.config {
            ConfigView::NotHeld { demanded: declared } => Some(declared),
            _ => None,
        }
    }

    /// The level that the engine checks.
    pub fn judged_level(&self) -> Option<Level> {
        self.unheld_level().or_else(|| self.known_level())
    }

    /// The effective level, if it could be read.
    pub(crate) fn known_level(&self) -> Option<Level> {
        self.reading().filter(|reading| reading.level_is_known).map(|reading| reading.level.level)
    }

    /// Like [`known_level`](Self::known_level), without the default that stands in if the registry reports no level.
    pub(crate) fn reported_level(&self) -> Option<Level> {
        let is_reported = self.reading()?.level.source != LevelSource::RegistryDefault;
        if is_reported { self.known_level() } else { None }
    }

    /// The engine's result for the candidate, if it used the registry's level.
    pub fn judged_like_registry(&self) -> Option<&Evaluation> {
        let is_same_level = self.unheld_level().is_none() && self.known_level().is_some();
        self.judged.as_ref().filter(|evaluation| evaluation.is_of_candidate && is_same_level)
    }

    /// Whether only the register call can decide: the engine does not accept the change, and the registry's check cannot be used.
    pub(crate) fn is_unverified(&self) -> bool {
        let is_undecided = self.judged.as_ref().is_some_and(|evaluation| evaluation.answer != EngineAnswer::Compatible)
            && self.known_level() != Some(Level::None);
        is_undecided && (self.has_planned_level() || self.reading().is_some_and(|reading| !reading.can_check))
    }

    /// Whether the level is only planned, because of `management: Observe`.
    pub fn has_planned_level(&self) -> bool {
        self.reading().is_some_and(|reading| reading.level.source == LevelSource::Planned)
    }

    /// The latest version, if the subject was read and has one.
    pub(crate) fn latest(&self) -> Option<&Latest> {
        self.reading()?.latest.as_ref()
    }

    /// Whether the spec has another format than the subject, on a registry that allows that at no level.
    pub(crate) fn changes_fixed_type(&self) -> bool {
        self.reading().is_some_and(|reading| reading.one_type_a_subject)
            && self.latest().is_some_and(|latest| latest.schema_type != self.spec.schema_type)
    }

    /// The losses of the pending change that are not acknowledged. None where the registry's data does not matter.
    pub(crate) fn losses(&self) -> impl Iterator<Item = &Loss> + Clone {
        let judged = self.judged.iter().filter(|_| !self.settings.is_disposable);
        judged.flat_map(|evaluation| evaluation.open_losses(&self.acknowledged, self.settings.is_earlier_release))
    }

    /// Whether the spec may be Ready at a version that is not the latest.
    pub(crate) fn accepts_earlier_versions(&self) -> bool {
        ReadyWhen::accepts_earlier_versions(self.spec.ready_when, self.spec.is_key)
    }

    /// Whether the spec has the latest version's text, and references a Schema that is at an earlier version.
    pub(crate) fn only_follows_earlier_version(&self) -> bool {
        self.latest().is_some_and(|latest| latest.has_same_text)
            && self.inputs.declared.iter().any(|reference| reference.follows_revert)
    }

    /// Whether the spec is not made the latest version again, because that has happened three times in a row.
    pub(crate) fn is_alternation_stopped(&self) -> bool {
        self.provenance.alternation == Some(Alternation::Stopped)
    }

    pub(crate) fn earlier_match(&self) -> Option<EarlierMatch> {
        self.reading()?.earlier_match
    }

    /// Whether another client has registered a version after the last applied one, with changes that the spec lacks.
    pub(crate) fn has_external_version(&self) -> bool {
        let (Some(reading), Some(applied)) = (self.reading(), &self.last_applied) else { return false };
        let is_newer = reading.latest.as_ref().is_some_and(|latest| latest.version > applied.version);
        is_newer && !reading.lost.as_ref().is_some_and(Changes::is_empty)
    }

    /// Whether the resource was created at an earlier version, and another client has registered one since then.
    pub(crate) fn has_version_since_adoption(&self) -> bool {
        let Provenance { accepted_earlier, last_read, has_reported_drift, .. } = self.provenance;
        let (Some(latest), Some(last_read)) = (self.latest(), last_read) else { return false };
        let is_newer = latest.version > last_read || (latest.version == last_read && has_reported_drift);
        is_newer && accepted_earlier.is_some() && self.last_applied.is_none()
    }

    /// Whether the latest version is the last applied one.
    pub(crate) fn has_applied_latest(&self) -> bool {
        let both = self.latest().zip(self.last_applied.as_ref());
        both.is_some_and(|(latest, applied)| (latest.version, latest.id) == (applied.version, applied.id))
    }

    /// Whether the resource has never had the latest version, so that `last_applied` is the accepted earlier one.
    pub(crate) fn has_only_earlier_version(&self) -> bool {
        let both = self.last_applied.as_ref().zip(self.provenance.accepted_earlier);
        both.is_some_and(|(applied, accepted)| applied.version.number() == accepted.version)
    }

    /// Whether the spec differs from the last applied schema.
    pub fn is_pending(&self) -> bool {
        let applied = self.last_applied.as_ref().map(|applied| &applied.fingerprint);
        applied != self.spec.fingerprint.as_ref().ok()
    }
}
