//! Chooses the next write of a scope's settings, or says why there is none. Pure.

use super::goal::Changes;
use super::level::ReasonToWait;
use super::record::is_read_only;
use super::{FoundSettings, Step};
use crate::api::{Management, Mode};
use crate::reconcile::FailedWrite;
use crate::registry::admin::{MODE, Section, mode_of};

/// The result of the last attempt at a step that is still pending.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Attempt {
    /// The step may be sent now.
    #[default]
    Due,
    /// The registry accepted the step, but reads do not show it yet.
    Unread,
    /// The registry accepted the step, but reads never showed it.
    Ignored,
    /// The step failed, and the backoff has not expired.
    Failed(FailedWrite),
}

/// What to do next about a scope.
#[derive(Clone, Debug, PartialEq)]
pub enum Decision {
    /// The goal is reached, apart from these copies of inherited settings, which the registry ignored.
    InSync(Vec<String>),
    Write(Step),
    /// `management: Observe`: there would be writes.
    Planned,
    /// The next write would loosen the level, which has to wait.
    Wait(ReasonToWait),
    /// The access rules forbid the next write, for this reason.
    Denied(String),
    /// The next write waits for another one, which got no answer.
    Unanswered,
    /// The effective mode forbids changing the config.
    ReadOnly(Mode),
    /// A write was accepted, and reads do not show it yet.
    Readback,
    /// A write failed, and its backoff has not expired.
    Failing(FailedWrite),
    /// The registry does not apply these requested settings.
    NotHeld(Vec<String>),
}

impl Decision {
    /// Its name in a log.
    pub fn name(&self) -> &'static str {
        match self {
            Decision::InSync(_) => "in_sync",
            Decision::Write(_) => "write",
            Decision::Planned => "observed_only",
            Decision::Wait(_) => "loosening_waits",
            Decision::Denied(_) => "denied",
            Decision::Unanswered => "awaits_unanswered_write",
            Decision::ReadOnly(_) => "read_only",
            Decision::Readback => "awaiting_readback",
            Decision::Failing(_) => "failing",
            Decision::NotHeld(_) => "not_held",
        }
    }
}

/// Decides on the first step of `changes` that is still pending. `attempt` says what became of a step so far.
pub fn plan(
    changes: &Changes,
    found: &FoundSettings,
    management: Management,
    attempt: impl Fn(&Step) -> Attempt,
) -> Decision {
    let mut pending = Vec::new();
    let mut ignored = Vec::new();
    for step in changes.config.iter().chain(&changes.mode) {
        match attempt(step) {
            // The registry accepted the step, and no read can say more.
            Attempt::Unread | Attempt::Ignored if is_invisible_removal(step, found) => {}
            Attempt::Ignored => ignored.push(step),
            attempt => pending.push((step, attempt)),
        }
    }

    // Write the config before switching to a read-only mode, but after switching to a writable one.
    let is_config_next = pending.first().is_some_and(|(step, _)| Some(*step) == changes.config.as_ref());
    if is_config_next
        && let Some(mode) = found.mode
        && is_read_only(mode)
    {
        pending.retain(|(step, _)| may_unlock(step));
        if pending.is_empty() {
            return Decision::ReadOnly(mode);
        }
    }

    let Some((step, attempt)) = pending.into_iter().next() else { return final_decision(changes, &ignored) };
    if management == Management::Observe {
        return Decision::Planned;
    }
    match attempt {
        Attempt::Unread => Decision::Readback,
        Attempt::Failed(failed) => Decision::Failing(failed),
        Attempt::Due | Attempt::Ignored => Decision::Write(step.clone()),
    }
}

/// Whether the step removes a config that reads the same before and after, as on Apicurio, which shows an unset level
/// as NONE.
fn is_invisible_removal(step: &Step, found: &FoundSettings) -> bool {
    *step == Step::Remove(Section::Config) && found.hides_unset && found.own == found.parent
}

/// Decides whether the goal is reached, once nothing is left to write. The registry did not apply the `ignored` steps.
fn final_decision(changes: &Changes, ignored: &[&Step]) -> Decision {
    let names = ignored.iter().flat_map(|step| match step {
        Step::Set(_, settings) => settings.keys().cloned().collect(),
        Step::Remove(Section::Mode) => vec![MODE.to_owned()],
        Step::Remove(Section::Config) => changes.requested.keys().cloned().collect(),
    });
    let (mut not_held, copies): (Vec<_>, Vec<_>) = names.partition(|name| changes.requested.contains_key(name));
    not_held.extend(changes.unsupported.iter().cloned());
    if not_held.is_empty() { Decision::InSync(copies) } else { Decision::NotHeld(not_held) }
}

/// Whether a step may make a read-only scope writable.
fn may_unlock(step: &Step) -> bool {
    match step {
        Step::Set(_, settings) => mode_of(settings).is_some_and(|mode| !is_read_only(mode)),
        Step::Remove(section) => *section == Section::Mode,
    }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
