//! Decides what to do about one `SubjectConfig`, without IO or clock. The first matching rule wins.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{HistoryStatus, Level, Management, Mode};
use crate::reconcile::error::Trouble;
use crate::reconcile::inheritance::Inheritance;
use crate::reconcile::ownership::Claim;
use crate::reconcile::retry::{FAILURE_TRIES, Failed};
use crate::reconcile::timeouts::{MISSING_PATIENCE, READBACK_PATIENCE};
use crate::registry::LevelInForce;
use crate::schema::{Subject, SubjectError};

/// The number of restores in an hour after which the resource is Stalled.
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
    pub registry: RegistrySeen,
    /// The age of an accepted write that has not been read back.
    pub unread: Option<Duration>,
    /// The registry's answer to the write in this reconcile.
    pub answer: Option<Answer>,
    /// The last failure to write the level.
    pub failed: Option<Failed>,
    /// The audit of existing versions, once the level is in effect.
    pub history: Option<HistoryStatus>,
    /// Whether the subject is known to have no versions.
    pub is_empty: bool,
    /// The subject's inherited settings, if they were read.
    pub inheritance: Option<Inheritance>,
}

/// The result of reading the registry.
#[derive(Clone, Debug)]
pub enum RegistrySeen {
    /// Not read, because an earlier rule decides.
    NotLooked,
    /// The registry resource does not exist or may not be used.
    NotFound {
        /// For how long it has been missing.
        missed_for: Duration,
    },
    /// The registry is unavailable or returned an error.
    Away(Trouble),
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
    Away(Trouble),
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
    RegistryAway(Trouble),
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
    RegistryTrouble(Trouble),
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
pub fn plan(seen: &Observed) -> Plan {
    RULES.iter().find_map(|rule| rule(seen)).unwrap_or(Plan::Keep)
}

type Rule = fn(&Observed) -> Option<Plan>;

const RULES: &[Rule] = &[
    paused,
    subject_conflict,
    registry_missing,
    invalid_subject,
    registry_away,
    not_managed,
    awaiting_readback,
    answered,
    in_sync,
    read_only,
    observed_only,
    fought_over,
    failing,
    change,
];

/// Paused by annotation.
fn paused(seen: &Observed) -> Option<Plan> {
    seen.paused_by.is_some().then_some(Plan::Paused)
}

/// Two resources for one subject: the oldest owns it.
fn subject_conflict(seen: &Observed) -> Option<Plan> {
    match &seen.claim {
        Claim::Owner => None,
        Claim::Conflict { owner } => Some(Plan::Blocked(Blocked::Conflict { owner: owner.clone() })),
    }
}

/// The registry resource is missing: wait, then stall.
fn registry_missing(seen: &Observed) -> Option<Plan> {
    match seen.registry {
        RegistrySeen::NotFound { missed_for } if missed_for < MISSING_PATIENCE => {
            Some(Plan::Wait(Wait::RegistryNotFound))
        }
        RegistrySeen::NotFound { .. } => Some(Plan::Blocked(Blocked::RegistryNotFound)),
        _ => None,
    }
}

/// The subject name is invalid.
fn invalid_subject(seen: &Observed) -> Option<Plan> {
    seen.subject.as_ref().err().map(|error| Plan::Blocked(Blocked::Subject(error.to_string())))
}

/// The registry is unavailable. A converged resource keeps its status.
fn registry_away(seen: &Observed) -> Option<Plan> {
    match &seen.registry {
        RegistrySeen::NotLooked => Some(Plan::Keep),
        RegistrySeen::Away(trouble) if seen.was_in_sync && !trouble.affects_converged() => Some(Plan::Keep),
        RegistrySeen::Away(trouble) => Some(away(trouble)),
        _ => None,
    }
}

fn away(trouble: &Trouble) -> Plan {
    let trouble = trouble.clone();
    if trouble.passes {
        Plan::Wait(Wait::RegistryAway(trouble))
    } else {
        Plan::Blocked(Blocked::RegistryTrouble(trouble))
    }
}

/// The spec declares no level.
fn not_managed(seen: &Observed) -> Option<Plan> {
    seen.wanted.is_none().then_some(Plan::InSync)
}

/// A read may come from a node that does not know of the write yet.
fn awaiting_readback(seen: &Observed) -> Option<Plan> {
    read(seen)?;
    seen.unread.is_some_and(|unread| unread < READBACK_PATIENCE).then_some(Plan::Wait(Wait::Readback))
}

/// After a write, the read-back decides.
fn answered(seen: &Observed) -> Option<Plan> {
    let answer = seen.answer.as_ref()?;
    let (level, _, _) = read(seen)?;
    Some(match answer {
        Answer::Stored if seen.wanted == Some(level.level) => Plan::InSync,
        Answer::Stored => Plan::Blocked(Blocked::NotHeld { in_force: level.level }),
        Answer::SubjectMissing => Plan::Wait(Wait::SubjectMissing),
        Answer::ReadOnly(why) => Plan::Blocked(Blocked::ReadOnly(why.clone())),
        Answer::Refused(why) => Plan::Blocked(Blocked::Refused(why.clone())),
        Answer::Away(trouble) => away(trouble),
    })
}

/// The subject's own level is the declared one.
fn in_sync(seen: &Observed) -> Option<Plan> {
    let (level, _, _) = read(seen)?;
    let has_copies = seen.inheritance.as_ref().is_none_or(|inheritance| inheritance.changes.is_empty());
    (level.own == seen.wanted && has_copies).then_some(Plan::InSync)
}

/// The read-only modes forbid config writes. IMPORT and FORWARD allow them.
fn read_only(seen: &Observed) -> Option<Plan> {
    use crate::api::Mode::{Readonly, ReadonlyOverride};
    let (_, mode, _) = read(seen)?;
    let refuses = matches!(mode, Readonly | ReadonlyOverride);
    refuses.then(|| Plan::Blocked(Blocked::ReadOnly(format!("the mode is {mode}"))))
}

/// `management: Observe`: nothing is written.
fn observed_only(seen: &Observed) -> Option<Plan> {
    let (_, _, management) = read(seen)?;
    seen.wanted.filter(|_| management == Management::Observe).map(Plan::Planned)
}

/// Another client keeps changing the level. It may be this operator, reaching the registry under another identity.
fn fought_over(seen: &Observed) -> Option<Plan> {
    let (level, _, _) = read(seen)?;
    // An unconfirmed write of ours is not an external change.
    let too_often = seen.put_backs.len() >= PUT_BACKS_AN_HOUR && seen.unread.is_none() && level.own != seen.wanted;
    too_often.then_some(Plan::Blocked(Blocked::FoughtOver { in_force: level.level }))
}

/// The last write failed, and the backoff has not expired.
fn failing(seen: &Observed) -> Option<Plan> {
    let failed = seen.failed.as_ref().filter(|failed| failed.rest.is_some())?;
    let message = failed.message.clone();
    Some(if failed.times < FAILURE_TRIES {
        Plan::Wait(Wait::RegistryFailed { message })
    } else {
        Plan::Blocked(Blocked::RegistryFails { message })
    })
}

/// The level differs: write it.
fn change(seen: &Observed) -> Option<Plan> {
    read(seen)?;
    seen.wanted.map(Plan::Set)
}

fn read(seen: &Observed) -> Option<(&LevelInForce, Mode, Management)> {
    match &seen.registry {
        RegistrySeen::Read { management, level, mode } => Some((level, *mode, *management)),
        _ => None,
    }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
