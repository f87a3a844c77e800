//! The results of observing and applying, and the one function that merges them into [`Observed`].

use std::time::Duration;

use super::contract::{Difference, Entry};
use super::observed::{ConsumerVerdicts, Findability, Levels, RecordedIds, SubjectSnapshot, Unread};
use super::references::Declared;
use super::{Answer, Applied, ConfigView, Declarer, Evaluation, Observed, RegistryView};
use crate::api::{AdviceStatus, BrokenDependent, DriftPolicy, Level, Mode, ReferenceStatus, SchemaType};
use crate::policy::PolicyReview;
use crate::reconcile::{Failed, InputError, NoSession, RegistryFailure};
use crate::registry::{LevelInForce, LevelSource};
use crate::schema::Fingerprint;

/// The result of one observe stage or apply step.
pub enum Update {
    NoSession(NoSession),
    Session(SessionFacts),
    References(Resolution),
    Subject(Box<SubjectRead>),
    RecordedIds(RecordedIds),
    /// A read failed. Includes the write that is still waiting to be read back, if any.
    Unavailable(RegistryFailure, Option<Unread>),
    Assumed(Assumed),
    /// The declared levels, the SubjectConfig's state, the effective level if known, and the remaining grace period.
    Levels(Box<Levels>, ConfigView, Option<LevelInForce>, Option<Duration>),
    /// `spec.compatibility` could not be written or read back.
    LevelFailed(RegistryFailure),
    /// The advice on normalization, and whether a normalized version is due.
    Normalization(Vec<AdviceStatus>, bool),
    Findability(Findability),
    /// The engine's result. If it is for a declared level that the registry does not enforce, also that level.
    Evaluation(Evaluation, Option<(Level, Declarer)>),
    Answer(Answer),
    /// The registry's check cannot be used for this subject.
    NoCheck,
    /// The last failure of the candidate, and whether a write is still to be read back.
    Attempts(Option<Failed>, bool),
    /// A revert was sent.
    Reverted,
    /// An override was tried: whether it failed, and the error if its level may not be restored yet.
    Overridden(bool, Option<RegistryFailure>),
    Dependents(Vec<BrokenDependent>),
    Consumers(ConsumerVerdicts),
    Policies(PolicyReview),
}

/// What follows from the registry's product, role and identity.
pub struct SessionFacts {
    pub is_replica: bool,
    pub is_disposable: bool,
    /// Whether the text is held back after timeouts, and for how long.
    pub timeouts: (bool, Option<Duration>),
    pub has_unsupported_draft: bool,
    pub override_denied: Option<RegistryFailure>,
    pub consumer_count: usize,
    pub hides_consumers: bool,
}

/// The outcome of resolving references.
#[derive(Default)]
pub struct Resolution {
    pub declared: Vec<Declared>,
    /// The chosen versions, and the fingerprint of the spec with them.
    pub resolved: Option<(Vec<ReferenceStatus>, Fingerprint)>,
    /// Why a reference cannot be resolved, and how long that has lasted.
    pub error: Option<(InputError, Duration)>,
    pub settling: Option<Duration>,
}

/// One read of the subject.
pub struct SubjectRead {
    pub snapshot: SubjectSnapshot,
    pub last_applied: Option<Applied>,
    pub difference: Difference,
    pub lost: Difference,
    pub undeclared: Vec<Entry>,
    pub type_clash: Option<SchemaType>,
    pub undefined: Option<String>,
    /// The fingerprints of the spec and of the latest version under the former algorithm.
    pub former: (Option<Fingerprint>, Option<Fingerprint>),
    pub unread_write: Option<Unread>,
    pub regressed_for: Option<Duration>,
    pub missing: Option<Duration>,
}

/// The effect of the settings that a dry run would write before the Schema.
#[derive(Default)]
pub struct Assumed {
    pub level: Option<Level>,
    pub mode: Option<Mode>,
    /// Whether other settings change, so that the registry's check would use the wrong ones.
    pub changes_check: bool,
    pub engine_binds: bool,
    pub caveat: Option<&'static str>,
}

impl Observed {
    pub(crate) fn update(&mut self, update: Update) {
        let reading = if let RegistryView::Read(reading) = &mut self.registry { Some(reading) } else { None };
        let (inputs, settings) = (&mut self.inputs, &mut self.settings);
        match (update, reading) {
            (Update::NoSession(NoSession::Conflict(claim)), _) => self.claim = claim,
            (Update::NoSession(NoSession::NotFound { missed_for }), _) => {
                self.registry = RegistryView::NotFound { missed_for }
            }
            (Update::NoSession(NoSession::Unavailable(failure)), _) => self.registry = RegistryView::Away(failure),
            (Update::Session(facts), _) => {
                (inputs.times_out, inputs.timeout_pause) = facts.timeouts;
                (inputs.has_unsupported_draft, settings.override_denied) =
                    (facts.has_unsupported_draft, facts.override_denied);
                (self.consumers.count, self.consumers.are_hidden) = (Some(facts.consumer_count), facts.hides_consumers);
                settings.is_disposable = facts.is_disposable;
                // The version is looked up in every reconcile, as for a new resource.
                if facts.is_replica {
                    (settings.is_replica, self.spec.drift_policy, self.last_applied) =
                        (true, DriftPolicy::Ignore, None);
                }
            }
            (Update::References(Resolution { declared, resolved, error, settling }), _) => {
                (inputs.declared, inputs.settling) = (declared, settling);
                (inputs.error, inputs.error_age) = error.map(|(error, age)| (Some(error), age)).unwrap_or_default();
                if let Some((references, fingerprint)) = resolved {
                    (inputs.resolved, self.spec.fingerprint) = (Some(references), Ok(fingerprint));
                }
            }
            (Update::Subject(read), _) => {
                (self.registry, self.last_applied) = (RegistryView::Read(Box::new(read.snapshot)), read.last_applied);
                (self.contract.difference, self.contract.lost) = (read.difference, read.lost);
                (self.contract.undeclared, inputs.type_clash, self.undefined) =
                    (read.undeclared, read.type_clash, read.undefined);
                (self.provenance.former.spec, self.provenance.former.latest) = read.former;
                (self.unread_write, self.provenance.regressed_for, self.missing) =
                    (read.unread_write, read.regressed_for, read.missing);
            }
            (Update::RecordedIds(ids), _) => self.provenance.recorded_ids = Some(ids),
            (Update::Unavailable(failure, unread), _) => {
                (self.registry, self.unread_write) = (RegistryView::Away(failure), unread)
            }
            (Update::Assumed(assumed), Some(reading)) => {
                let planned =
                    assumed.level.map(|level| LevelInForce { level, source: LevelSource::Planned, ..reading.level });
                (reading.level, reading.mode) =
                    (planned.unwrap_or(reading.level), assumed.mode.unwrap_or(reading.mode));
                reading.level_is_known |= planned.is_some();
                reading.can_check &= !assumed.changes_check;
                reading.engine_binds |= assumed.engine_binds;
                settings.caveat = assumed.caveat;
            }
            (Update::Levels(levels, config, level, grace_left), Some(reading)) => {
                (reading.level_is_known, reading.level) = (level.is_some(), level.unwrap_or(reading.level));
                (settings.levels, self.config, self.grace_left) = (*levels, config, self.grace_left.max(grace_left));
            }
            (Update::LevelFailed(failure), _) => settings.levels.error = Some(failure),
            (Update::Normalization(advice, is_due), _) => {
                (settings.normalize_advice, settings.normalize_due) = (advice, is_due)
            }
            (Update::Findability(found), _) => settings.findability = Some(found),
            (Update::Evaluation(evaluation, required), _) => {
                self.config =
                    required.as_ref().map_or(self.config, |(demanded, _)| ConfigView::NotHeld { demanded: *demanded });
                (self.judged, settings.required_by) = (Some(evaluation), required.map(|(_, declarer)| declarer));
            }
            (Update::Answer(answer), _) => self.answer = Some(answer),
            (Update::NoCheck, Some(reading)) => reading.can_check = false,
            (Update::Attempts(failed, has_unread), _) => {
                (self.failed, self.unread_write) = (failed, self.unread_write.take().filter(|_| has_unread));
            }
            (Update::Reverted, _) => self.reverts.push(self.now.clone()),
            (Update::Overridden(has_failed, restoring), _) => {
                (settings.override_failed, settings.restoring) = (has_failed, restoring);
                // The engine's rejection is expected, and not a disagreement with the registry.
                self.judged.iter_mut().for_each(|evaluation| evaluation.is_of_candidate = false);
                self.answer = None;
            }
            (Update::Consumers(verdicts), _) => self.consumers.verdicts = Some(verdicts),
            (Update::Policies(review), _) => self.policies = Some(review),
            (Update::Dependents(broken), _) => inputs.broken_dependents = Some(broken),
            (Update::NoSession(NoSession::Outdated), _) | (_, None) => {}
        }
    }
}
