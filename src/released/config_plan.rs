//! The `SubjectConfig` planner of release 0.1.0, which managed only the level. It is kept for API compatibility; the
//! operator does not use it.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{HistoryStatus, Level, Management, Mode};
use crate::reconcile::Timings;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::index::ownership::Claim;
use crate::reconcile::retries::{FAILURE_TRIES, FailedWrite};
use crate::reconcile::settings::inheritance::Inheritance;
use crate::registry::LevelInForce;
use crate::schema::{Subject, SubjectError};

/// The resource becomes Stalled if its level had to be restored this many times within an hour.
pub const PUT_BACKS_AN_HOUR: usize = 3;

/// The input of the `SubjectConfig` planner.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The observed generation of the resource.
    pub generation: i64,
    /// The time of the reconcile.
    pub now: Time,
    /// The paused object, if any: this resource or its registry resource.
    pub paused_by: Option<String>,
    /// Whether this resource owns the subject.
    pub claim: Claim,
    /// The subject.
    pub subject: Result<Subject, SubjectError>,
    /// The declared level. None if it is not managed.
    pub wanted: Option<Level>,
    /// Whether the status is Ready at this generation.
    pub was_in_sync: bool,
    /// Whether this process has seen the level in effect at this generation.
    pub was_held: bool,
    /// The times at which the level was restored, within the last hour.
    pub put_backs: Vec<Time>,
    /// The name of the registry resource.
    pub registry_name: String,
    /// The result of reading the registry.
    pub registry: RegistryView,
    /// The age of an accepted write that has not been read back.
    pub unread: Option<Duration>,
    /// The registry's answer to the write in this reconcile.
    pub answer: Option<Answer>,
    /// The last failure to write the level.
    pub failed: Option<FailedWrite>,
    /// The audit of existing versions, once the level is in effect.
    pub history: Option<HistoryStatus>,
    /// Whether the subject is known to have no versions.
    pub is_empty: bool,
    /// The subject's inherited settings, if they were read.
    pub inheritance: Option<Inheritance>,
    /// The declared settings besides the level, under the registry's names.
    pub settings: crate::registry::settings::Settings,
}

/// The result of reading the registry.
#[derive(Clone, Debug)]
pub enum RegistryView {
    /// The registry was not read, because the plan does not depend on it.
    NotLooked,
    /// The registry resource does not exist or may not be used.
    NotFound {
        /// For how long it has been missing.
        missed_for: Duration,
    },
    /// The registry is unavailable or returned an error.
    Away(RegistryFailure),
    /// The level and the mode were read.
    Read {
        /// Whether the registry may be written to.
        management: Management,
        /// The effective level.
        level: LevelInForce,
        /// The effective mode.
        mode: Mode,
    },
}

/// The registry's answer to a config write.
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// The write was accepted.
    Stored,
    /// The subject needs a version first.
    SubjectMissing,
    /// The mode forbids writes.
    ReadOnly(String),
    /// The value was rejected.
    Refused(String),
    /// The request failed.
    Away(RegistryFailure),
}

/// The decision for one SubjectConfig.
#[derive(Clone, Debug, PartialEq)]
pub enum Plan {
    /// The resource is paused.
    Paused,
    /// Leave the status unchanged. The registry resource reports any outage.
    Keep,
    /// The registry matches the spec.
    InSync,
    /// Write the level.
    Set(Level),
    /// `management: Observe`: the level would be set.
    Planned(Level),
    /// `management: Observe`: other settings would be written.
    PlannedSettings(String),
    /// Retry later.
    Wait(Wait),
    /// A user has to act.
    Blocked(Blocked),
}

/// The cause of a wait.
#[derive(Clone, Debug, PartialEq)]
pub enum Wait {
    /// The registry resource does not exist yet.
    RegistryNotFound,
    /// The registry is unavailable.
    RegistryAway(RegistryFailure),
    /// The subject needs a version first.
    SubjectMissing,
    /// A write has not been read back.
    Readback,
    /// The write failed; a retry is scheduled.
    RegistryFailed {
        /// The error message.
        message: String,
    },
}

/// Why a user has to act.
#[derive(Clone, Debug, PartialEq)]
pub enum Blocked {
    /// Another resource owns the subject.
    Conflict {
        /// The owner's name, which is hidden if it is in another namespace.
        owner: String,
    },
    /// The subject name is invalid.
    Subject(String),
    /// The registry resource does not exist.
    RegistryNotFound,
    /// The registry returned a permanent error.
    RegistryTrouble(RegistryFailure),
    /// The mode forbids writes.
    ReadOnly(String),
    /// The registry rejects the level.
    Refused(String),
    /// The write fails repeatedly.
    RegistryFails {
        /// The error message.
        message: String,
    },
    /// The registry accepted the level but enforces another.
    NotHeld {
        /// The effective level.
        in_force: Level,
    },
    /// Another client keeps changing the level.
    FoughtOver {
        /// The effective level.
        in_force: Level,
    },
}

impl Observed {
    /// The effective level, if it was read.
    pub fn level(&self) -> Option<&LevelInForce> {
        read(self).map(|(level, _, _)| level)
    }

    /// Whether a write would restore a level that was already in effect at this generation.
    pub fn is_put_back(&self) -> bool {
        self.was_in_sync || self.was_held || !self.put_backs.is_empty()
    }
}

/// Returns the next step or the final result for a SubjectConfig.
pub fn plan(observed: &Observed) -> Plan {
    RULES.iter().find_map(|rule| rule(observed)).unwrap_or(Plan::Keep)
}

type Rule = fn(&Observed) -> Option<Plan>;

const RULES: &[Rule] = &[
    paused,
    subject_conflict,
    registry_missing,
    invalid_subject,
    registry_unavailable,
    not_managed,
    awaiting_readback,
    answered,
    in_sync,
    read_only,
    observed_only,
    contested,
    failing,
    change,
];

/// Paused by annotation.
fn paused(observed: &Observed) -> Option<Plan> {
    observed.paused_by.is_some().then_some(Plan::Paused)
}

/// Two resources for one subject: the oldest owns it.
fn subject_conflict(observed: &Observed) -> Option<Plan> {
    match &observed.claim {
        Claim::Owner => None,
        Claim::Conflict { owner } => Some(Plan::Blocked(Blocked::Conflict { owner: owner.clone() })),
    }
}

/// The registry resource is missing: wait, then stall.
fn registry_missing(observed: &Observed) -> Option<Plan> {
    match observed.registry {
        RegistryView::NotFound { missed_for } if missed_for < Timings::REAL.missing_timeout => {
            Some(Plan::Wait(Wait::RegistryNotFound))
        }
        RegistryView::NotFound { .. } => Some(Plan::Blocked(Blocked::RegistryNotFound)),
        _ => None,
    }
}

/// The subject name is invalid.
fn invalid_subject(observed: &Observed) -> Option<Plan> {
    observed.subject.as_ref().err().map(|error| Plan::Blocked(Blocked::Subject(error.to_string())))
}

/// The registry is unavailable. A converged resource keeps its status.
fn registry_unavailable(observed: &Observed) -> Option<Plan> {
    match &observed.registry {
        RegistryView::NotLooked => Some(Plan::Keep),
        RegistryView::Away(failure) if observed.was_in_sync && !failure.affects_converged() => Some(Plan::Keep),
        RegistryView::Away(failure) => Some(unavailable(failure)),
        _ => None,
    }
}

fn unavailable(failure: &RegistryFailure) -> Plan {
    let failure = failure.clone();
    if failure.is_transient() {
        Plan::Wait(Wait::RegistryAway(failure))
    } else {
        Plan::Blocked(Blocked::RegistryTrouble(failure))
    }
}

/// The spec declares no level.
fn not_managed(observed: &Observed) -> Option<Plan> {
    observed.wanted.is_none().then_some(Plan::InSync)
}

/// A read may come from a node that does not know of the write yet.
fn awaiting_readback(observed: &Observed) -> Option<Plan> {
    read(observed)?;
    observed.unread.is_some_and(|unread| unread < Timings::REAL.readback_timeout).then_some(Plan::Wait(Wait::Readback))
}

/// After a write, the read-back decides.
fn answered(observed: &Observed) -> Option<Plan> {
    let answer = observed.answer.as_ref()?;
    let (level, _, _) = read(observed)?;
    Some(match answer {
        Answer::Stored if observed.wanted == Some(level.level) => Plan::InSync,
        Answer::Stored => Plan::Blocked(Blocked::NotHeld { in_force: level.level }),
        Answer::SubjectMissing => Plan::Wait(Wait::SubjectMissing),
        Answer::ReadOnly(why) => Plan::Blocked(Blocked::ReadOnly(why.clone())),
        Answer::Refused(why) => Plan::Blocked(Blocked::Refused(why.clone())),
        Answer::Away(failure) => unavailable(failure),
    })
}

/// The subject's own level is the declared one.
fn in_sync(observed: &Observed) -> Option<Plan> {
    let (level, _, _) = read(observed)?;
    let has_copies = observed.inheritance.as_ref().is_none_or(|inheritance| inheritance.changes.is_empty());
    (level.own == observed.wanted && has_copies).then_some(Plan::InSync)
}

/// The read-only modes forbid config writes. IMPORT and FORWARD allow them.
fn read_only(observed: &Observed) -> Option<Plan> {
    use crate::api::Mode::{Readonly, ReadonlyOverride};
    let (_, mode, _) = read(observed)?;
    let refuses = matches!(mode, Readonly | ReadonlyOverride);
    refuses.then(|| Plan::Blocked(Blocked::ReadOnly(format!("the mode is {mode}"))))
}

/// `management: Observe`: nothing is written.
fn observed_only(observed: &Observed) -> Option<Plan> {
    let (_, _, management) = read(observed)?;
    observed.wanted.filter(|_| management == Management::Observe).map(Plan::Planned)
}

/// Another client keeps changing the level. It may be this operator, reaching the registry under another identity.
fn contested(observed: &Observed) -> Option<Plan> {
    let (level, _, _) = read(observed)?;
    // An unconfirmed write of ours is not an external change.
    let too_often =
        observed.put_backs.len() >= PUT_BACKS_AN_HOUR && observed.unread.is_none() && level.own != observed.wanted;
    too_often.then_some(Plan::Blocked(Blocked::FoughtOver { in_force: level.level }))
}

/// The last write failed, and the backoff has not expired.
fn failing(observed: &Observed) -> Option<Plan> {
    let failed = observed.failed.as_ref().filter(|failed| failed.rest.is_some())?;
    let message = failed.message.clone();
    Some(if failed.times < FAILURE_TRIES {
        Plan::Wait(Wait::RegistryFailed { message })
    } else {
        Plan::Blocked(Blocked::RegistryFails { message })
    })
}

/// The level differs: write it.
fn change(observed: &Observed) -> Option<Plan> {
    read(observed)?;
    observed.wanted.map(Plan::Set)
}

fn read(observed: &Observed) -> Option<(&LevelInForce, Mode, Management)> {
    match &observed.registry {
        RegistryView::Read { management, level, mode } => Some((level, *mode, *management)),
        _ => None,
    }
}

#[cfg(test)]
#[path = "config_plan_tests.rs"]
mod tests;
