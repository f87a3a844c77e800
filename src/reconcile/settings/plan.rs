//! Chooses the next write of a scope's settings, or says why there is none. Pure.

use super::goal::Changes;
use super::{Found, Step};
use crate::api::{Management, Mode};
use crate::reconcile::Failed;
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
    Failed(Failed),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Decision {
    /// The goal is reached, apart from these copies of inherited settings, which the registry ignored.
    InSync(Vec<String>),
    Write(Step),
    /// `management: Observe`: there would be writes.
    Planned,
    /// The effective mode forbids changing the config.
    ReadOnly(Mode),
    Readback,
    Failing(Failed),
    /// The registry does not apply these requested settings.
    NotHeld(Vec<String>),
}

pub fn plan(changes: &Changes, found: &Found, management: Management, attempt: impl Fn(&Step) -> Attempt) -> Decision {
    let looks_set =
        |step: &Step| *step == Step::Remove(Section::Config) && found.hides_unset && found.own == found.parent;
    let all = changes.config.iter().chain(&changes.mode).map(|step| (step, attempt(step)));
    let all = all.filter(|(step, attempt)| !(looks_set(step) && matches!(attempt, Attempt::Unread | Attempt::Ignored)));
    let (ignored, mut pending): (Vec<_>, Vec<_>) = all.partition(|(_, attempt)| *attempt == Attempt::Ignored);
    // Write the config before switching to a read-only mode, but after switching to a writable one.
    let has_config = pending.first().is_some_and(|(step, _)| Some(*step) == changes.config.as_ref());
    if let Some(mode) = found.mode.filter(|mode| has_config && is_read_only(*mode)) {
        pending.retain(|(step, _)| may_unlock(step));
        if pending.is_empty() {
            return Decision::ReadOnly(mode);
        }
    }
    match pending.into_iter().next() {
        Some(_) if management == Management::Observe => Decision::Planned,
        Some((_, Attempt::Unread)) => Decision::Readback,
        Some((_, Attempt::Failed(failed))) => Decision::Failing(failed),
        Some((step, _)) => Decision::Write(step.clone()),
        None => {
            let names = ignored.into_iter().flat_map(|(step, _)| match step {
                Step::Set(_, settings) => settings.keys().cloned().collect(),
                Step::Remove(Section::Mode) => vec![MODE.to_owned()],
                Step::Remove(Section::Config) => changes.requested.keys().cloned().collect(),
            });
            let (mut not_held, copies): (Vec<_>, Vec<_>) = names.partition(|name| changes.requested.contains_key(name));
            not_held.extend(changes.unsupported.iter().cloned());
            if not_held.is_empty() { Decision::InSync(copies) } else { Decision::NotHeld(not_held) }
        }
    }
}

/// IMPORT and FORWARD allow config writes.
fn is_read_only(mode: Mode) -> bool {
    matches!(mode, Mode::Readonly | Mode::ReadonlyOverride)
}

fn may_unlock(step: &Step) -> bool {
    match step {
        Step::Set(_, settings) => mode_of(settings).is_some_and(|mode| !is_read_only(mode)),
        Step::Remove(section) => *section == Section::Mode,
    }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
