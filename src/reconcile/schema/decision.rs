//! The output of the `Schema` planner.

use std::time::Duration;

use crate::api::{Level, Reason, SchemaType};
use crate::reconcile::schema::unusable::UnusableText;
use crate::reconcile::{InputError, RegistryFailure};
use crate::registry::{Placement, Rejection};
use crate::schema::Version;

/// The decision for one Schema.
#[derive(Clone, Debug, PartialEq)]
pub enum Plan {
    Paused,
    /// Leave the status unchanged. The registry resource reports any outage.
    Keep,
    /// The registry matches the spec.
    InSync(InSync),
    /// Run a step, then plan again.
    Act(Step),
    /// The step that would run without `management: Observe`.
    Planned(Step),
    /// Record the subject's level in status, before it is replaced.
    RecordLevel(Level),
    /// Write `spec.compatibility` as the subject's level, or reset the level once that field is removed.
    SetLevel(Level),
    /// `management: Observe`: that level would be written.
    PlannedLevel(Level),
    /// Register the latest version again, normalized.
    Normalize,
    /// Write `status.override`, which must precede [`Plan::Override`].
    RecordOverride,
    /// Record in status that `spec.override` passes a loss or blocking consumers. This must precede the write.
    RecordConsumers,
    /// Register an incompatible change under `spec.override`.
    Override(Change),
    Wait(Wait),
    /// The candidate is rejected.
    Refused(Refused),
    /// A user has to act.
    Blocked(Blocked),
}

/// The way in which the subject matches the spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InSync {
    /// The latest version is the spec.
    Latest,
    /// The registry treats the spec as the latest version, although the texts differ.
    LatestToRegistry,
    /// A newer external version is accepted.
    Superseded,
    /// The latest version is another client's copy of the spec, with other `avro.java.*` properties.
    JavaVariant,
    /// `readyWhen: Registered`: another client registered a newer version, which is reported.
    Drifted(RevertHindrance),
    /// The spec is an earlier version, which does not become the latest.
    EarlierVersion,
}

impl InSync {
    /// Whether the spec is the subject's latest version.
    pub(crate) fn is_latest(self) -> bool {
        matches!(self, InSync::Latest | InSync::LatestToRegistry)
    }
}

/// One step towards a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Compare with the live versions in the engine.
    Judge(Change),
    /// Call the registry's compatibility endpoint.
    Check(Change),
    Register(Change),
}

/// The kind of change to a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    First,
    Next,
    /// An older version is made the latest again.
    Rollback(Version),
    /// The last applied version is made the latest again, after an external version.
    Revert(Version),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Wait {
    /// The registry resource does not exist yet.
    RegistryNotFound,
    /// The registry returned a transient error, or did not answer.
    RegistryAway(RegistryFailure),
    /// Writing the level failed, or the write has not been read back.
    Level(RegistryFailure),
    /// A ConfigMap or a reference is not available yet.
    Input(InputError),
    /// The latest version seems to have disappeared; further reads must confirm that.
    Confirmation,
    /// The replica does not have the version yet.
    Replication,
    /// A write has not been read back.
    Readback,
    /// The subject's SubjectConfig has not been applied.
    Config,
    /// The change may break a blocking consumer that cannot be listed, or cannot be evaluated yet.
    Consumers,
    /// The spec or level has just changed, and the rest of the same apply may follow.
    Grace { left: Duration },
    /// The ConfigMap has a new text. Status says so before the registry is asked.
    NewText,
    /// This Schema follows another one, whose edit is not decided yet.
    FollowedEdit { schema: String },
    /// The registry returned an error for the candidate; a retry is scheduled.
    RegistryFailed { message: String },
    /// Another write to the subject got no answer, and may still arrive.
    Unanswered,
}

/// Why the candidate cannot be registered.
#[derive(Clone, Debug, PartialEq)]
pub enum Refused {
    /// It violates the effective level.
    Incompatible { refusal: Rejection, compared: Vec<Version> },
    /// The registry would accept it, but the engine finds a violation.
    ByEngine,
    /// The registry would accept it, but readers would lose or misread data.
    LosesData,
    /// The subject name is invalid.
    Subject(String),
    /// The text does not parse.
    Text(String),
    /// No client could use the text.
    Unusable(UnusableText),
    /// The text uses an undefined name.
    Undefined(String),
    /// The registry has the same text in this other format, and keeps one format for each text.
    TypeClash(SchemaType),
    /// The registry cannot parse the text.
    Invalid(String),
    /// The registry rejects it at any level.
    NotTaken(String),
}

/// Why a user has to act.
#[derive(Clone, Debug, PartialEq)]
pub enum Blocked {
    /// Another resource owns the subject. Its name is hidden if it is in another namespace.
    Conflict {
        owner: String,
    },
    RegistryNotFound,
    /// The registry returned a permanent error.
    RegistryTrouble(RegistryFailure),
    /// A ConfigMap or a reference cannot be used.
    Input(InputError),
    /// The version last applied is gone.
    VersionMissing {
        applied: Version,
    },
    /// Another client registered a newer version.
    Drifted {
        latest: Version,
        revert: RevertHindrance,
    },
    /// The spec is the older version `spec_at`.
    NotLatest {
        spec_at: Version,
        latest: Version,
        can_make_latest: bool,
    },
    /// The subject has versions that this resource did not register.
    NotAdopted {
        latest: Version,
    },
    /// The change would undo part of an external version.
    OverwritesForeign {
        latest: Version,
    },
    /// Another client has registered a version since `apply` made its plan.
    ChangedSincePlan {
        latest: Version,
    },
    /// The registry does not enforce the declared level, and the engine cannot check the change.
    LevelNotHeld {
        demanded: Level,
    },
    /// The spec is the latest version, but the registry did not store its rules.
    RulesDropped,
    /// The registry's mode forbids writes to the subject.
    ReadOnly(String),
    /// The change violates a policy with `enforcement: Block`.
    ByPolicy,
    /// The change breaks a consumer with `enforcement: Block`.
    BreaksConsumers,
    /// The change may break a blocking consumer that cannot be evaluated.
    UnevaluatedConsumers,
    /// Requests with this candidate repeatedly time out.
    TimesOut,
    /// The registry repeatedly returns an error for this candidate.
    RegistryFails {
        message: String,
    },
}

/// Why an external version is not reverted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RevertHindrance {
    /// `driftPolicy` is not Revert.
    NotAsked,
    /// The registry has no way to make an older version the latest.
    CannotMakeLatest,
    /// The hourly limit on reverts was reached.
    TooOften,
    /// A level, a consumer or the registry's mode does not allow the revert.
    Rejected,
}

impl Plan {
    /// Whether a user has to look at the latest version, or at a deleted one.
    pub(crate) fn is_about_another_version(&self) -> bool {
        matches!(
            self,
            Plan::InSync(InSync::Drifted(_))
                | Plan::Blocked(
                    Blocked::Drifted { .. }
                        | Blocked::NotLatest { .. }
                        | Blocked::NotAdopted { .. }
                        | Blocked::OverwritesForeign { .. }
                        | Blocked::VersionMissing { .. }
                )
        )
    }

    /// The kind of plan, for a log. Its details are left out, because a registry's message may quote the schema.
    pub(crate) fn summary(&self) -> &'static str {
        match self {
            Plan::Paused => "paused",
            Plan::Keep => "keep the status",
            Plan::InSync(_) => "in sync",
            Plan::Act(Step::Judge(_)) => "compare with the earlier versions",
            Plan::Act(Step::Check(_)) => "ask the registry for its verdict",
            Plan::Act(Step::Register(_)) | Plan::Normalize => "register",
            Plan::Override(_) => "register with the override",
            Plan::SetLevel(_) => "set the level",
            Plan::Planned(_) | Plan::PlannedLevel(_) => "would write",
            Plan::RecordLevel(_) | Plan::RecordOverride | Plan::RecordConsumers => "record in status before a write",
            Plan::Wait(_) => "wait",
            Plan::Refused(_) => "reject",
            Plan::Blocked(_) => "blocked",
        }
    }

    /// Whether the plan is a step to run, as opposed to a final result.
    pub(crate) fn is_step(&self) -> bool {
        matches!(self, Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize | Plan::Override(_)) || self.is_record()
    }

    /// Whether status keeps its last result, and at most stops being Ready.
    pub(crate) fn has_no_result(&self) -> bool {
        matches!(self, Plan::Keep | Plan::Wait(Wait::Grace { .. } | Wait::NewText | Wait::FollowedEdit { .. }))
    }

    /// Whether the change is held back because it breaks a consumer, or may do so.
    pub(crate) fn is_held(&self) -> bool {
        matches!(
            self,
            Plan::Wait(Wait::Consumers) | Plan::Blocked(Blocked::BreaksConsumers | Blocked::UnevaluatedConsumers)
        )
    }

    /// Whether the step is a status write, which ends the reconcile.
    pub(crate) fn is_record(&self) -> bool {
        matches!(self, Plan::RecordOverride | Plan::RecordConsumers | Plan::RecordLevel(_))
    }
}

impl Change {
    /// The kind of register request that the change needs.
    pub fn placement(self) -> Placement {
        match self {
            Change::First | Change::Next => Placement::Append,
            Change::Rollback(_) | Change::Revert(_) => Placement::MakeLatest,
        }
    }
}

impl Blocked {
    pub fn reason(&self) -> Reason {
        match self {
            Blocked::Conflict { .. } => Reason::SubjectConflict,
            Blocked::RegistryNotFound => Reason::RegistryNotFound,
            Blocked::RegistryTrouble(failure) => failure.reason,
            Blocked::Input(error) => error.reason(),
            Blocked::VersionMissing { .. } => Reason::VersionMissing,
            Blocked::Drifted { .. } | Blocked::ChangedSincePlan { .. } => Reason::Drifted,
            Blocked::NotLatest { .. } => Reason::NotLatest,
            Blocked::NotAdopted { .. } => Reason::NotAdopted,
            Blocked::OverwritesForeign { .. } => Reason::OverwritesForeign,
            Blocked::LevelNotHeld { .. } | Blocked::RulesDropped => Reason::NotHeld,
            Blocked::ReadOnly(_) => Reason::RegistryReadOnly,
            Blocked::ByPolicy => Reason::PolicyViolation,
            Blocked::BreaksConsumers => Reason::BreaksConsumers,
            Blocked::UnevaluatedConsumers => Reason::WaitingForConsumers,
            Blocked::TimesOut | Blocked::RegistryFails { .. } => Reason::RegistryError,
        }
    }
}
