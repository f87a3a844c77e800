//! The input of the `Schema` planner: plain data, collected by `observe`.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use super::Evaluation;
use super::contract::{ContractEntry, Difference};
use super::references::DeclaredReference;
use crate::api::{
    Acknowledgement, Adoption, AdviceStatus, AppliedSettings, BrokenDependent, DriftPolicy, EarlierSchema,
    EarlierVersion, Follow, Level, Management, Mode, Override, OverrideStatus, ReadyWhen, Reason, ReferenceStatus,
    SchemaType, UnansweredWrite,
};
use crate::compat::advice::Loss;
use crate::compat::diff::Changes;
use crate::policy::{PolicyReview, Violation};
use crate::reconcile::bindings::levels::Declarer;
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::common::missing_registry::Alternatives;
use crate::reconcile::consumer::impact::{AffectedConsumer, Pods};
use crate::reconcile::consumer::rollout::RolloutDelay;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::settings::Inheritance;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::unanswered::{Content, is_awaited};
use crate::reconcile::{Claim, FailedWrite, InputError, RegistryFailure, Timings};
use crate::registry::{LevelInForce, LevelSource, Rejection};
use crate::schema::{Fingerprint, SchemaId, Subject, SubjectError, TextError, Version};

pub use crate::compat::verdicts::Answer as EngineAnswer;

pub(super) const UNDECLARED_LEVEL: &str = "an override lowers the level for one request, and after a crash only a declared level \
    is put back; declare this subject's compatibility";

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

/// What is known about the consumers of a subject.
#[derive(Clone, Debug, Default)]
pub struct Consumers {
    /// None before the registry's identity is known.
    pub(crate) count: Option<usize>,
    /// Whether the stored status names consumers that hold a change.
    pub(crate) has_recorded_hold: bool,
    /// For the pending change or, when in sync, for the last one. None if it was not judged.
    pub(crate) verdicts: Option<ConsumerVerdicts>,
}

/// What one change does to the consumers of its subject.
#[derive(Clone, Debug, Default)]
pub struct ConsumerVerdicts {
    /// Blocking ones first.
    pub affected: Vec<AffectedConsumer>,
    /// Whether the change could break a consumer that reads every field.
    pub is_risky: bool,
    /// For how long a deleted blocking consumer may still be created again.
    pub(crate) replacement_wait: Option<Duration>,
    /// When the verdicts may change without any watch showing it.
    pub(crate) recheck_in: Option<Duration>,
    /// Whether a Schema that a consumer references is about to change.
    pub is_provisional: bool,
}

impl Consumers {
    /// The consumers that block the change, unless an override bypasses them.
    pub(crate) fn blocking(&self) -> impl Iterator<Item = &AffectedConsumer> + Clone {
        self.verdicts.iter().flat_map(|verdicts| &verdicts.affected).filter(|affected| affected.blocks())
    }

    /// Whether a consumer holds the change.
    pub(crate) fn holds_change(&self) -> bool {
        self.blocking().next().is_some()
    }

    /// The number of old pods whose end the change waits for. None if it waits for no rollout, or pods are unknown.
    pub(crate) fn old_pods(&self) -> Option<usize> {
        let mut total = None;
        for affected in self.blocking() {
            let count = match &affected.consumer.pods {
                Pods::Awaited(RolloutDelay::EarlierPods { pods, .. }) => pods.count,
                Pods::Awaited(RolloutDelay::Unknown(_)) => return None,
                Pods::Awaited(_) => 0,
                Pods::AsDeclared | Pods::Unassessed => continue,
            };
            *total.get_or_insert(0) += count;
        }
        total
    }

    /// The `minReadySeconds` that the change waits for. Zero if it also waits for something else.
    pub(crate) fn min_ready(&self) -> Duration {
        let min_ready = |affected: &AffectedConsumer| {
            let is_counting = matches!(
                affected.consumer.pods,
                Pods::Awaited(RolloutDelay::MinReady { .. } | RolloutDelay::Unrecorded)
            );
            is_counting.then_some(affected.consumer.min_ready)
        };
        let all: Option<Vec<_>> = self.blocking().map(min_ready).collect();
        all.into_iter().flatten().max().unwrap_or_default()
    }

    pub(crate) fn is_risky(&self) -> bool {
        self.verdicts.as_ref().is_some_and(|verdicts| verdicts.is_risky)
    }
}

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
    /// Set if the spec is an earlier version, and the subject's last versions only repeat earlier ones.
    pub(crate) alternation: Option<Alternation>,
    /// Set after planning, if the result is about another version than the spec.
    pub(crate) other_version: Option<OtherVersion>,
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

/// A live version that has the spec's text, shared types and contract, and is not the latest.
#[derive(Clone, Copy, Debug)]
pub struct EarlierMatch {
    pub version: EarlierVersion,
    /// Whether the latest version is known to read its data.
    pub is_readable_by_latest: bool,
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

/// A Schema's declared data contract, relative to the latest version of its subject.
#[derive(Clone, Debug, Default)]
pub struct ContractState {
    pub(crate) difference: Difference,
    /// The part of the difference that another client caused.
    pub(crate) lost: Difference,
    /// `status.declaredEntries`. None if the applied spec had no contract, or the status is from before that field.
    pub(crate) recorded: Option<String>,
    /// The value that `status.declaredEntries` would have for the current spec.
    pub(crate) declared: Option<String>,
    /// The entries of the latest version that the next one keeps without declaring them.
    pub(crate) undeclared: Vec<ContractEntry>,
}

/// The declared levels and settings of a Schema's subject, and their state in the registry.
#[derive(Clone, Debug, Default)]
pub struct SettingsState {
    pub(crate) levels: Levels,
    /// Set if only the level was read, because the text or a reference is unusable.
    pub(crate) level_alone: Option<LevelRead>,
    /// The resource that declares the level which the change violates.
    pub(crate) required_by: Option<Declarer>,
    /// Whether the latest version has to be registered again, normalized.
    pub(crate) normalize_due: bool,
    pub(crate) normalize_advice: Vec<AdviceStatus>,
    /// None if the registry was not asked, or did not answer.
    pub(crate) findability: Option<Findability>,
    pub(crate) is_replica: bool,
    /// Whether the registry's data does not matter.
    pub(crate) is_disposable: bool,
    pub(crate) requested_override: Option<Override>,
    /// Whether the registry rejected this generation even at NONE.
    pub(crate) override_failed: bool,
    /// Why `spec.override` may not be used.
    pub(crate) override_denied: Option<RegistryFailure>,
    /// Why a rejected change is not offered an override.
    pub(crate) override_unavailable: Option<String>,
    /// The current `status.override`.
    pub(crate) override_record: Option<OverrideStatus>,
    /// Why the level that an override lowered is not known to be restored.
    pub(crate) restoring: Option<RegistryFailure>,
    /// Why a dry run cannot predict the registry's answer.
    pub(crate) caveat: Option<&'static str>,
    /// Whether the engine decides, because the account may not use the registry's check.
    pub(crate) is_check_denied: bool,
    /// Whether "not found" may mean that the account has no access.
    pub(crate) may_hide_subjects: bool,
    pub(crate) advice: Vec<AdviceStatus>,
}

/// The level of a subject as it was read.
#[derive(Clone, Copy, Debug)]
pub struct LevelRead {
    /// None if the account may not read it.
    pub in_force: Option<LevelInForce>,
    pub management: Management,
}

/// Whether Kafka producers find the spec, and the versions before it, when they look their schema up by its text.
#[derive(Clone, Debug, Default)]
pub struct Findability {
    pub(crate) obstacles: Vec<LookupProblem>,
    /// The version that their lookup returns instead of the latest, if importers should reference that.
    pub(crate) older_version: Option<Version>,
}

/// The declared levels of a subject.
#[derive(Clone, Debug, Default)]
pub struct Levels {
    /// The resource that sets the subject's level.
    pub owner: Option<Declarer>,
    /// The level in `spec.global` of the Schema's registry resource.
    pub global: Option<Level>,
    /// The declared global level, if the subject has a weaker one that no resource declares.
    pub(crate) bypassed_global: Option<Level>,
    /// Whether the subject's SubjectConfig has set `compatibilityPolicy: LENIENT`.
    pub(crate) is_lenient: bool,
    /// Declared levels that the registry does not enforce. The operator does.
    pub required: Vec<(Level, Declarer)>,
    /// The level that still has to be written: `spec.compatibility`, or the one that returns after its removal.
    pub due: Option<Level>,
    /// What that write does to the level in force.
    pub change: Option<LevelChange>,
    /// The next `status.appliedSettings`. None if the level was not read.
    pub applied: Option<AppliedSettings>,
    /// Whether status must have that record before the write.
    pub needs_record: bool,
    /// Whether `due` returns because its declaration was removed.
    pub(crate) is_reset: bool,
    /// Whether the subject had neither a version nor a config when its level was read.
    pub(crate) is_subject_new: bool,
    pub retained: Vec<RetainedSetting>,
    /// The request that writes `due`.
    pub step: Option<crate::reconcile::settings::Step>,
    /// The settings from which `step` was planned.
    pub(crate) found: crate::reconcile::settings::FoundSettings,
    /// The level that is not written, because the account may not read or change the subject's settings.
    pub(crate) denied: Option<Level>,
    /// Why `due` cannot be written.
    pub error: Option<RegistryFailure>,
    /// The inherited settings that are copied to the subject, because one with its own level inherits nothing.
    pub inheritance: Option<Inheritance>,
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
    pub(crate) unusable: Option<String>,
    /// Set if the spec is registered, and breaks the soft-deleted version before it.
    pub(crate) deleted_version_advice: Option<AdviceStatus>,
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

/// The version that the resource last registered or adopted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    pub fingerprint: Fingerprint,
    pub version: Version,
    pub id: SchemaId,
    /// The fingerprint of the text that the registry stored, if that differs.
    pub stored: Option<Fingerprint>,
}

/// The result of reading the registry.
#[derive(Clone, Debug)]
pub enum RegistryView {
    /// Not read, because an earlier rule decides.
    NotLooked,
    /// The registry resource does not exist or may not be used.
    NotFound {
        missed_for: Duration,
    },
    /// The registry is unavailable or returned an error.
    Away(RegistryFailure),
    Read(Box<SubjectSnapshot>),
}

/// A snapshot of the subject in the registry.
#[derive(Clone, Debug)]
pub struct SubjectSnapshot {
    /// Whether the registry may be written to.
    pub management: Management,
    /// The latest live version; none where the subject is unknown.
    pub latest: Option<Latest>,
    /// The version that equals the spec, if that is not the latest.
    pub spec_at: Option<Version>,
    /// Set if the spec is pending, although its producers would find their schema.
    pub earlier_match: Option<EarlierMatch>,
    /// The record of that version for status.
    pub earlier_schema: Option<Box<EarlierSchema>>,
    /// The accepted earlier version, if the spec still is that one and it is gone.
    pub missing_earlier: Option<Version>,
    /// Whether the latest version came from a lagging node: the lookup found the spec at a higher version.
    pub lags: bool,
    /// Whether the last applied version still exists with the same content.
    pub applied_is_there: bool,
    pub level: LevelInForce,
    /// False if the account may not read the level. `level` is then a placeholder, and the registry decides alone.
    pub level_is_known: bool,
    /// Whether the registry's compatibility endpoint works for this candidate. Apicurio's fails on any reference.
    pub can_check: bool,
    pub mode: Mode,
    /// Whether an older version can become the latest. That gives it a new id, so a key's never does.
    pub can_make_latest: bool,
    /// Whether a subject keeps the format of its first version, whatever the level.
    pub one_type_a_subject: bool,
    /// Whether the engine may reject a change, rather than only explain.
    pub engine_binds: bool,
    /// The differences from the latest version, if a user has to review them.
    pub from_latest: Option<Changes>,
    /// The changes of a newer external version that the spec would undo, if they are known.
    pub lost: Option<Changes>,
}

/// The latest version of the subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latest {
    pub version: Version,
    pub id: SchemaId,
    pub schema_type: SchemaType,
    /// Whether it equals the spec.
    pub sameness: Sameness,
    /// Whether it refers to versions of other subjects.
    pub refers: bool,
    /// Whether its text is that of the spec, whatever the references.
    pub has_same_text: bool,
    /// Whether it is the spec in another order or spelling, which a serializer's lookup may miss.
    pub(crate) is_respelled: bool,
    /// Whether it has the property of classes that were generated with `stringType=String`.
    pub(crate) has_java_strings: bool,
    /// Whether the registry is known not to find it for Java and Python serializers.
    pub(crate) is_missed_by_lookups: bool,
    /// Whether it differs from the spec only by `avro.java.*` properties.
    pub(crate) is_java_variant: bool,
    /// Its fingerprint, if it parses and differs from the spec's.
    pub stored: Option<Fingerprint>,
}

/// Whether a version equals the spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sameness {
    /// The canonical forms are equal.
    Same,
    /// The canonical forms differ, but the registry treats them as one schema.
    SameToRegistry,
    Other,
}

/// The state of the subject's SubjectConfig.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigView {
    /// There is none, or its level is in effect.
    Settled,
    /// It has not been applied yet.
    Unsettled,
    /// Its level was changed externally, and must be restored first.
    Overruled,
    /// Its level cannot be applied, so the registry would accept violations of it.
    NotHeld { demanded: Level },
}

/// A write that has not been read back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// For how long reads have not returned it.
    pub lasted: Duration,
    /// The request's error. None if the registry accepted it.
    pub said: Option<String>,
}

/// The registry's answer for the candidate.
#[derive(Clone, Debug)]
pub enum Answer {
    /// The compatibility endpoint accepts it.
    WouldTake,
    /// It violates the effective level.
    Incompatible {
        refusal: Rejection,
        compared: Vec<Version>,
    },
    /// It does not parse.
    Invalid {
        message: String,
    },
    ReadOnly {
        message: String,
    },
    /// It is rejected at any level, for example for its size or name.
    Refused {
        message: String,
    },
    Away(RegistryFailure),
}

impl Answer {
    /// Whether the registry rejected the candidate itself, as opposed to being read-only or unavailable.
    pub(crate) fn is_rejection(&self) -> bool {
        matches!(self, Answer::Incompatible { .. } | Answer::Invalid { .. } | Answer::Refused { .. })
    }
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

impl SubjectSnapshot {
    /// Whether the last applied version or the accepted earlier one is gone.
    pub(crate) fn lacks_own_version(&self) -> bool {
        !self.applied_is_there || self.missing_earlier.is_some()
    }
}

impl Latest {
    /// Whether the registry considers this version equal to the spec.
    pub(crate) fn is_spec(&self) -> bool {
        self.sameness != Sameness::Other
    }

    /// The `lastApplied` record for this version.
    pub fn applied(&self, fingerprint: Fingerprint) -> Applied {
        Applied { fingerprint, version: self.version, id: self.id, stored: self.stored.clone() }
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
        let breaks = self.judged.as_ref().is_some_and(|evaluation| evaluation.answer == EngineAnswer::Incompatible);
        breaks && self.reading().is_some_and(|reading| reading.engine_binds)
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

    /// The fingerprints that an override of the pending change must name: the spec's and the latest version's.
    pub(crate) fn override_pair(&self) -> Option<(&str, &str)> {
        let latest = self.latest()?;
        let replaced = match &self.last_applied {
            Some(applied) if applied.version == latest.version && applied.id == latest.id => &applied.fingerprint,
            _ => latest.stored.as_ref()?,
        };
        Some((self.spec.fingerprint.as_ref().ok()?.as_str(), replaced.as_str()))
    }

    /// The record that must be in status before an override lowers the level.
    pub(crate) fn override_journal(&self) -> Option<OverrideStatus> {
        Some(OverrideStatus {
            request: self.settings.requested_override.clone()?,
            version: None,
            restore_level: Some(self.known_level()?),
            inherited: Some(self.reading()?.level.own.is_none()),
            ..OverrideStatus::default()
        })
    }

    /// Whether status has the record from `override_journal`, ignoring its list of consumers.
    pub(crate) fn has_override_journal(&self) -> bool {
        let without_consumers =
            |record: OverrideStatus| OverrideStatus { consumers: Vec::new(), consumer_count: None, ..record };
        self.override_journal() == self.settings.override_record.clone().map(without_consumers)
    }

    /// The latest version, if the subject was read and has one.
    pub(crate) fn latest(&self) -> Option<&Latest> {
        self.reading()?.latest.as_ref()
    }

    /// Whether an override names the spec, by the current algorithm or the former one.
    pub(crate) fn is_override_of_spec(&self, request: &Override) -> bool {
        let is_named = |fingerprint: &Fingerprint| fingerprint.as_str() == request.fingerprint;
        self.spec.fingerprint.as_ref().is_ok_and(is_named) || self.provenance.former.spec.as_ref().is_some_and(is_named)
    }

    /// Whether the spec has another format than the subject, on a registry that allows that at no level.
    pub(crate) fn changes_fixed_type(&self) -> bool {
        self.reading().is_some_and(|reading| reading.one_type_a_subject)
            && self.latest().is_some_and(|latest| latest.schema_type != self.spec.schema_type)
    }

    /// Why `spec.override` may not be used. A level that is NONE already needs no declaration to return to.
    pub(crate) fn override_denial(&self) -> Option<&RegistryFailure> {
        let lowers_nothing = self.known_level() == Some(Level::None);
        self.settings.override_denied.as_ref().filter(|denial| !(lowers_nothing && denial.message == UNDECLARED_LEVEL))
    }

    /// Whether `spec.override` applies to the pending change.
    pub(crate) fn is_overridden(&self) -> bool {
        self.override_names_change() && self.consumer_beyond_override().is_none()
    }

    /// A blocking consumer that `spec.override` did not bypass when it was last used.
    pub(crate) fn consumer_beyond_override(&self) -> Option<&AffectedConsumer> {
        let record = self.settings.override_record.as_ref()?;
        let was_used = record.version.is_some() && Some(&record.request) == self.settings.requested_override.as_ref();
        if !was_used || !self.override_names_change() {
            return None;
        }
        self.consumers.blocking().find(|affected| !record.consumers.contains(&affected.consumer.key.qualified()))
    }

    /// Whether `spec.override` names the pending change. It may identify the latest version by the fingerprint of the
    /// spec that registered it, or by that of the stored text, which is the only one that the `plan` command knows.
    fn override_names_change(&self) -> bool {
        let Some(request) = &self.settings.requested_override else { return false };
        let Some((_, replaced)) = self.override_pair() else { return false };
        if !self.is_override_of_spec(request) {
            return false;
        }

        let former = &self.provenance.former;
        let stored = self.latest().and_then(|latest| latest.stored.as_ref());
        let is_named = |fingerprint: &Fingerprint| fingerprint.has_same_hash(&request.replaces_fingerprint);
        is_named(&Fingerprint::from_status(replaced))
            || stored.is_some_and(is_named)
            || former.latest.as_ref().is_some_and(is_named)
            || former.kept.as_ref().is_some_and(|(current, old)| current.as_str() == replaced && is_named(old))
    }

    /// The losses of the pending change that are not acknowledged. None where the registry's data does not matter.
    pub(crate) fn losses(&self) -> impl Iterator<Item = &Loss> + Clone {
        let judged = self.judged.iter().filter(|_| !self.settings.is_disposable);
        judged.flat_map(|evaluation| evaluation.open_losses(&self.acknowledged))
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
