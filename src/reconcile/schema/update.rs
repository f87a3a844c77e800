//! The results of observing and applying, and the one function that merges them into [`Observed`].

use std::time::Duration;

use super::contract::{ContractEntry, Difference};
use super::observed::{
    Alternation, Bypass, ConsumerVerdicts, Findability, LevelRead, Levels, OverrideDenial, RecordedIds,
    SubjectSnapshot, Takeover, Unread,
};
use super::references::DeclaredReference;
use super::{Answer, Applied, ConfigView, Declarer, Evaluation, Observed, RegistryView};
use crate::api::{
    BrokenDependent, DriftPolicy, Level, Management, Mode, Reason, ReferenceStatus, SchemaType, UnansweredWrite,
};
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::policy::PolicyReview;
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::schema::unusable::UnusableText;
use crate::reconcile::{FailedWrite, InputError, NoSession, RegistryFailure};
use crate::registry::{LevelInForce, LevelSource};
use crate::schema::{Fingerprint, Version};

/// The result of one observe stage or apply step.
pub enum Update {
    /// Why no session with the registry was opened.
    NoSession(NoSession),
    Session(SessionFacts),
    References(Resolution),
    Subject(Box<SubjectRead>),
    /// The last applied version, now with the registry's spelling.
    Spelled(Applied),
    /// Whether the registry still serves the schema ids in status.
    RecordedIds(RecordedIds),
    /// A read failed.
    Unavailable {
        failure: RegistryFailure,
        /// The write that is still waiting to be read back, if any.
        unread_write: Option<Unread>,
    },
    Assumed(PlannedEffect),
    /// The level of a subject whose versions are not read.
    LevelAlone(LevelRead),
    /// The declared levels, the SubjectConfig's state, the effective level if known, and the remaining grace period.
    Levels(Box<Levels>, ConfigView, Option<LevelInForce>, Option<Duration>),
    /// `spec.compatibility` could not be written or read back.
    LevelFailed(RegistryFailure),
    Normalization {
        advice: Vec<Warning>,
        /// Whether the latest version has to be registered again, normalized.
        is_due: bool,
    },
    /// Whether Kafka producers find the schema when they look it up by its text.
    Findability(Findability),
    /// The engine's result.
    Evaluation {
        evaluation: Evaluation,
        /// The level that was evaluated, if it is declared but the registry does not enforce it.
        unenforced_level: Option<(Level, Declarer)>,
    },
    Answer(Answer),
    /// The registry's check cannot be used for this subject.
    NoCheck,
    /// The account may not use the registry's check.
    CheckDenied,
    /// The outcome of earlier requests with the candidate.
    Attempts {
        last_failure: Option<FailedWrite>,
        has_unread_write: bool,
    },
    Unanswered(Vec<UnansweredWrite>),
    /// A revert was sent.
    Reverted,
    /// An override was tried.
    Overridden {
        /// Whether the registry rejected the candidate even at the level NONE.
        was_rejected: bool,
        /// Why the original level may not be restored yet.
        restore_error: Option<RegistryFailure>,
    },
    /// The Schemas that reference this one, and could not use its new version.
    Dependents(Vec<BrokenDependent>),
    Consumers(ConsumerVerdicts),
    Policies(PolicyReview),
    Takeover(Takeover),
    Alternation(Alternation),
    Bypass(Bypass),
    /// Why a rejected change is not offered an override.
    OverrideUnavailable(Sentence),
    BreaksDeletedVersion(Warning),
    /// The history fails the level that would be set.
    NewLevel(Warning),
    /// What the engine finds in a candidate for which the registry only returns an error.
    CauseOfFailure(Sentence),
    OtherVersion(super::observed::OtherVersion),
    DeletedInUse(Option<Version>),
    /// An outage hides whether the version in use was deleted.
    UseUnknown,
    Deadline(Deadline),
}

/// What follows from the registry's product, role and identity.
pub struct SessionFacts {
    pub is_replica: bool,
    /// Whether a loss of the registry's data does not matter.
    pub is_disposable: bool,
    pub is_earlier_release: bool,
    /// Whether the text is no longer sent, because requests with it keep timing out.
    pub times_out: bool,
    /// The time until such a text is sent again, if it ever is.
    pub timeout_pause: Option<Duration>,
    pub has_unsupported_draft: bool,
    pub override_denied: Option<OverrideDenial>,
    pub consumer_count: usize,
    /// Whether "not found" may mean that the account has no access.
    pub may_hide_subjects: bool,
}

/// The outcome of resolving references.
#[derive(Default)]
pub struct Resolution {
    pub declared: Vec<DeclaredReference>,
    /// The chosen versions, and the fingerprint of the spec with them.
    pub resolved: Option<(Vec<ReferenceStatus>, Fingerprint)>,
    /// Why a reference cannot be resolved, and how long that has lasted.
    pub error: Option<(InputError, Duration)>,
    /// How much longer to wait for referenced Schemas from the same apply.
    pub settling: Option<Duration>,
}

/// One read of the subject. The fields are documented where [`Observed`] stores them.
pub struct SubjectRead {
    pub snapshot: SubjectSnapshot,
    pub last_applied: Option<Applied>,
    pub difference: Difference,
    pub lost: Difference,
    pub undeclared: Vec<ContractEntry>,
    pub type_clash: Option<SchemaType>,
    pub undefined: Option<String>,
    pub unusable: Option<UnusableText>,
    pub override_fingerprints: OverrideFingerprints,
    pub unread_write: Option<Unread>,
    pub regressed_for: Option<Duration>,
    pub missing: Option<Duration>,
}

/// Other fingerprints by which an `override` block may name the spec and the latest version.
#[derive(Default)]
pub struct OverrideFingerprints {
    pub spec: Option<Fingerprint>,
    pub latest: Option<Fingerprint>,
}

/// The effect of the settings that a dry run would write before the Schema.
#[derive(Default)]
pub struct PlannedEffect {
    pub level: Option<Level>,
    pub mode: Option<Mode>,
    /// Whether other settings change, so that the registry's check would use the wrong ones.
    pub changes_check: bool,
    /// Whether the engine may reject the change in place of that check.
    pub engine_binds: bool,
    /// Why the dry run cannot predict the registry's answer.
    pub caveat: Option<&'static str>,
}

/// An update amends the snapshot of a subject that has not been read.
#[derive(Debug, thiserror::Error)]
#[error("a reconcile step ran before the subject was read, which is a bug in schema-registrar")]
struct SubjectNotRead;

impl Observed {
    /// Merges an update. One that cannot be merged counts as a failed read, so the planner reports it and retries.
    pub(crate) fn update(&mut self, update: Update) {
        let Err(error) = self.try_update(update) else { return };
        tracing::error!("{error}");
        // An earlier failure is the more useful one to report.
        if matches!(self.registry, RegistryView::NotLooked) {
            self.registry = RegistryView::Away(RegistryFailure::transient(Reason::RegistryError, error.to_string()));
        }
    }

    fn try_update(&mut self, update: Update) -> Result<(), SubjectNotRead> {
        match update {
            Update::NoSession(cause) => self.merge_no_session(cause),
            Update::Session(facts) => self.merge_session(facts),
            Update::References(resolution) => self.merge_references(resolution),
            Update::Subject(read) => self.merge_subject(*read),
            Update::Spelled(applied) => self.last_applied = Some(applied),
            Update::RecordedIds(ids) => self.provenance.recorded_ids = Some(ids),
            Update::Unavailable { failure, unread_write } => {
                self.registry = RegistryView::Away(failure);
                self.unread_write = unread_write;
            }
            Update::Assumed(assumed) => self.merge_assumed(assumed)?,
            Update::LevelAlone(read) => self.settings.level_alone = Some(read),
            Update::Levels(levels, config, level, grace_left) => {
                if let Some(read) = &mut self.settings.level_alone {
                    read.in_force = level;
                } else {
                    let snapshot = self.snapshot_mut()?;
                    snapshot.level_is_known = level.is_some();
                    snapshot.level = level.unwrap_or(snapshot.level);
                }
                self.settings.levels = *levels;
                self.config = config;
                // An edit and a change of level each delay the report of a rejection. The longer delay applies.
                self.grace_left = self.grace_left.max(grace_left);
            }
            Update::LevelFailed(failure) => self.settings.levels.error = Some(failure),
            Update::Normalization { advice, is_due } => {
                self.settings.normalize_advice = advice;
                self.settings.normalize_due = is_due;
            }
            Update::Findability(findability) => self.settings.findability = Some(findability),
            Update::Evaluation { evaluation, unenforced_level } => {
                if let Some((level, _)) = &unenforced_level {
                    self.config = ConfigView::NotHeld { demanded: *level };
                }
                self.judged = Some(evaluation);
                self.settings.required_by = unenforced_level.map(|(_, declarer)| declarer);
            }
            Update::Answer(answer) => self.answer = Some(answer),
            Update::NoCheck => self.snapshot_mut()?.can_check = false,
            Update::CheckDenied => self.merge_denied_check()?,
            Update::Attempts { last_failure, has_unread_write } => {
                self.failed = last_failure;
                if !has_unread_write {
                    self.unread_write = None;
                }
            }
            Update::Unanswered(writes) => self.provenance.unanswered_writes = writes,
            Update::Reverted => self.reverts.push(self.now.clone()),
            Update::Overridden { was_rejected, restore_error } => {
                self.settings.override_failed = was_rejected;
                self.settings.restoring = restore_error;
                // The engine's rejection is expected, and not a disagreement with the registry.
                if let Some(evaluation) = &mut self.judged {
                    evaluation.is_of_candidate = false;
                }
                self.answer = None;
            }
            Update::Consumers(verdicts) => self.consumers.verdicts = Some(verdicts),
            Update::Policies(review) => self.policies = Some(review),
            Update::Takeover(takeover) => self.provenance.takeover = Some(takeover),
            Update::Alternation(alternation) => self.provenance.alternation = Some(alternation),
            Update::OtherVersion(other) => self.provenance.other_version = Some(other),
            Update::NewLevel(advice) => self.settings.new_level_advice = Some(advice),
            Update::CauseOfFailure(cause) => self.inputs.cause_of_failure = Some(cause),
            Update::BreaksDeletedVersion(advice) => self.inputs.deleted_version_advice = Some(advice),
            Update::Bypass(bypass) => self.settings.bypass = bypass,
            Update::OverrideUnavailable(why) => self.settings.override_unavailable = Some(why),
            Update::DeletedInUse(version) => self.provenance.deleted_in_use = version,
            Update::UseUnknown => self.provenance.is_use_unknown = true,
            Update::Deadline(deadline) => self.deadline = Some(deadline),
            Update::Dependents(broken) => self.inputs.broken_dependents = Some(broken),
        }
        Ok(())
    }

    fn snapshot_mut(&mut self) -> Result<&mut SubjectSnapshot, SubjectNotRead> {
        match &mut self.registry {
            RegistryView::Read(snapshot) => Ok(snapshot),
            _ => Err(SubjectNotRead),
        }
    }

    fn merge_no_session(&mut self, cause: NoSession) {
        match cause {
            NoSession::Conflict(claim) => self.claim = claim,
            NoSession::NotFound { missed_for } => self.registry = RegistryView::NotFound { missed_for },
            NoSession::Unavailable(failure) => self.registry = RegistryView::Away(failure),
            // Another reconcile is queued, so this one leaves the status as it is.
            NoSession::Outdated => {}
        }
    }

    fn merge_session(&mut self, facts: SessionFacts) {
        self.inputs.times_out = facts.times_out;
        self.inputs.timeout_pause = facts.timeout_pause;
        self.inputs.has_unsupported_draft = facts.has_unsupported_draft;
        self.settings.override_denied = facts.override_denied;
        self.settings.is_disposable = facts.is_disposable;
        self.settings.is_earlier_release = facts.is_earlier_release;
        self.settings.may_hide_subjects = facts.may_hide_subjects;
        self.consumers.count = Some(facts.consumer_count);

        // On a replica, the version is looked up in every reconcile, as for a new resource.
        if facts.is_replica {
            self.settings.is_replica = true;
            self.spec.drift_policy = DriftPolicy::Ignore;
            self.last_applied = None;
        }
    }

    fn merge_references(&mut self, resolution: Resolution) {
        self.inputs.declared = resolution.declared;
        self.inputs.settling = resolution.settling;
        self.inputs.error_age = resolution.error.as_ref().map_or(Duration::ZERO, |(_, age)| *age);
        self.inputs.error = resolution.error.map(|(error, _)| error);
        if let Some((references, fingerprint)) = resolution.resolved {
            self.inputs.resolved = Some(references);
            self.spec.fingerprint = Ok(fingerprint);
        }
    }

    fn merge_subject(&mut self, read: SubjectRead) {
        self.registry = RegistryView::Read(Box::new(read.snapshot));
        self.last_applied = read.last_applied;
        self.unread_write = read.unread_write;
        self.missing = read.missing;
        self.undefined = read.undefined;
        self.inputs.unusable = read.unusable;
        self.inputs.type_clash = read.type_clash;

        self.contract.difference = read.difference;
        self.contract.lost = read.lost;
        self.contract.undeclared = read.undeclared;

        self.provenance.former.spec = read.override_fingerprints.spec;
        self.provenance.former.latest = read.override_fingerprints.latest;
        self.provenance.regressed_for = read.regressed_for;
    }

    /// The engine decides instead.
    fn merge_denied_check(&mut self) -> Result<(), SubjectNotRead> {
        let snapshot = self.snapshot_mut()?;
        snapshot.can_check = false;
        // A connection that writes gets the registry's verdict when it registers.
        if snapshot.management == Management::Observe {
            snapshot.engine_binds = true;
            self.settings.is_check_denied = true;
        }
        Ok(())
    }

    fn merge_assumed(&mut self, assumed: PlannedEffect) -> Result<(), SubjectNotRead> {
        let snapshot = self.snapshot_mut()?;
        if let Some(level) = assumed.level {
            snapshot.level = LevelInForce { level, source: LevelSource::Planned, ..snapshot.level };
            snapshot.level_is_known = true;
        }
        if let Some(mode) = assumed.mode {
            snapshot.mode = mode;
        }
        snapshot.can_check &= !assumed.changes_check;
        snapshot.engine_binds |= assumed.engine_binds;
        self.settings.caveat = assumed.caveat;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reconcile::schema::plan::{plan, tests::timed};
    use crate::reconcile::schema::{Plan, Wait};

    #[test]
    fn update_of_an_unread_subject_is_reported_as_an_error() {
        let mut observed = Observed { registry: RegistryView::NotLooked, ..timed::new_subject() };
        observed.update(Update::NoCheck);

        let failure = RegistryFailure::transient(Reason::RegistryError, SubjectNotRead.to_string());
        assert_eq!(plan(&observed), Plan::Wait(Wait::RegistryAway(failure)));
    }
}
