//! Builds the status of a `SubjectConfig` from the observation and the plan. Pure.

use super::plan::{Blocked, Observed, PUT_BACKS_AN_HOUR, Plan, RegistryView, Wait};
use crate::api::{LevelStatus, RECONCILE_ANNOTATION, Reason, SubjectConfigStatus};
use crate::compat::advice::Code;
use crate::reconcile::common::conditions::{Progress, Truth, Verdict, conditions, frozen, one_line};
use crate::reconcile::common::messages::registry_not_found;
use crate::reconcile::timeouts::MISSING_REGISTRY_GRACE;

/// The CRD's limit for `status.plan`.
const MAX_PLAN: usize = 1024;

/// The status to write, or None to keep the current one.
pub fn status(observed: &Observed, plan: &Plan, before: &SubjectConfigStatus) -> Option<SubjectConfigStatus> {
    let verdict = verdict(observed, plan);
    match plan {
        Plan::Keep => None,
        Plan::Wait(Wait::RegistryNotFound) if is_in_registry_grace(observed) => None,
        Plan::Paused => {
            let conditions = frozen(&verdict, &before.conditions, before.observed_generation, &observed.now);
            Some(SubjectConfigStatus { conditions, ..before.clone() })
        }
        _ => Some(SubjectConfigStatus {
            observed_generation: Some(observed.generation),
            subject: observed.subject.as_ref().ok().map(ToString::to_string),
            compatibility: level(observed).or_else(|| before.compatibility.clone()),
            history: observed
                .history
                .clone()
                .or_else(|| before.history.clone().filter(|previous| Some(previous.level) == observed.wanted)),
            plan: match plan {
                Plan::PlannedSettings(what) => Some(what.clone()),
                Plan::Planned(level) => Some(one_line(&would_set(observed, &level.to_string()), MAX_PLAN)),
                _ => None,
            },
            put_backs: observed.put_backs.clone(),
            inherited_settings: match &observed.inheritance {
                Some(inheritance) if !matches!(plan, Plan::Planned(_) | Plan::PlannedSettings(_)) => {
                    inheritance.copies.clone()
                }
                _ => before
                    .inherited_settings
                    .clone()
                    .filter(|_| observed.wanted.is_some() || !observed.settings.is_empty()),
            },
            advice: observed.inheritance.iter().filter_map(|inheritance| inheritance.advice()).collect(),
            conditions: conditions(&verdict, &before.conditions, observed.generation, &observed.now),
        }),
    }
}

/// A registry resource that has only just gone missing may be part of a namespace deletion or of the same apply.
fn is_in_registry_grace(observed: &Observed) -> bool {
    matches!(observed.registry, RegistryView::NotFound { missed_for } if missed_for < MISSING_REGISTRY_GRACE)
}

fn level(observed: &Observed) -> Option<LevelStatus> {
    match &observed.registry {
        RegistryView::Read { level, .. } => {
            Some(LevelStatus { level: level.level, level_source: level.source.to_string() })
        }
        _ => None,
    }
}

/// The content of the conditions.
pub fn verdict(observed: &Observed, plan: &Plan) -> Verdict {
    let (ready, progress, reason) = match plan {
        Plan::Keep | Plan::Paused => (Truth::Unknown, Progress::Settled, Reason::Paused),
        Plan::InSync => (Truth::True, Progress::Settled, Reason::InSync),
        Plan::Set(_) => (Truth::False, Progress::Reconciling, Reason::Progressing),
        Plan::PlannedSettings(_) | Plan::Planned(_) => (Truth::False, Progress::Settled, Reason::Planned),
        Plan::Wait(wait) => (Truth::False, Progress::Reconciling, wait_reason(wait)),
        Plan::Blocked(blocked) => (Truth::False, Progress::Stalled, blocked_reason(blocked)),
    };
    Verdict { ready, progress, reason, message: message(observed, plan), compatible: None, drifted: false }
}

fn wait_reason(wait: &Wait) -> Reason {
    match wait {
        Wait::RegistryNotFound => Reason::RegistryNotFound,
        Wait::RegistryAway(failure) => failure.reason,
        Wait::SubjectMissing => Reason::SubjectMissing,
        Wait::Readback => Reason::AwaitingReadback,
        Wait::RegistryFailed { .. } => Reason::RegistryError,
    }
}

fn blocked_reason(blocked: &Blocked) -> Reason {
    match blocked {
        Blocked::Conflict { .. } => Reason::SubjectConflict,
        Blocked::Subject(_) => Reason::InvalidSubject,
        Blocked::RegistryNotFound => Reason::RegistryNotFound,
        Blocked::RegistryTrouble(failure) => failure.reason,
        Blocked::ReadOnly(_) => Reason::RegistryReadOnly,
        Blocked::Refused(_) | Blocked::RegistryFails { .. } => Reason::RegistryError,
        Blocked::NotHeld { .. } | Blocked::FoughtOver { .. } => Reason::NotHeld,
    }
}

fn message(observed: &Observed, plan: &Plan) -> String {
    let subject = subject(observed);
    match plan {
        Plan::Paused | Plan::Keep => {
            let by = observed.paused_by.as_deref().unwrap_or("this resource");
            format!(
                "paused: nothing is reconciled until the annotation schemaregistrar.dev/paused is removed from \
                 {by}"
            )
        }
        Plan::PlannedSettings(what) => format!("management is Observe, nothing was written: {what}"),
        Plan::InSync if observed.wanted.is_none() && !observed.settings.is_empty() => {
            format!("the settings of subject {subject} match the spec")
        }
        Plan::InSync => match (level(observed), observed.wanted) {
            (Some(level), None) => format!(
                "the level of subject {subject} is not managed (spec.compatibility is unset); the effective level \
                 is {} (source: {})",
                level.level, level.level_source
            ),
            (Some(level), Some(_)) => format!("the level of subject {subject} is {}{}", level.level, broken(observed)),
            (None, _) => format!("the level of subject {subject} matches the spec"),
        },
        Plan::Set(level) => format!("setting the level of subject {subject} to {level}"),
        Plan::Planned(level) => {
            format!("management is Observe, nothing was written: {}", would_set(observed, &level.to_string()))
        }
        Plan::Wait(wait) => waiting(observed, wait),
        Plan::Blocked(blocked) => blocked_message(observed, blocked),
    }
}

/// A suffix for Ready if the history is empty, violates the level or is frozen.
fn broken(observed: &Observed) -> String {
    if observed.is_empty {
        return "; the subject has no versions yet, so check its name if that is unexpected".to_owned();
    }
    let Some(history) = &observed.history else { return String::new() };
    let frozen = history.advice.iter().find(|advice| advice.code == Code::SubjectFrozen.as_str());
    match frozen {
        Some(advice) => format!("; {}", advice.message),
        None if !history.violations.is_empty() => format!("; {}", history.summary),
        None => String::new(),
    }
}

fn waiting(observed: &Observed, wait: &Wait) -> String {
    match wait {
        Wait::RegistryNotFound => {
            format!("waiting for registry resource {:?} to exist and admit this namespace", observed.registry_name)
        }
        Wait::RegistryAway(failure) => format!("{}; retrying", failure.message),
        Wait::Readback => format!(
            "registry {:?} accepted the level for subject {} but does not return it yet; retrying",
            observed.registry_name,
            subject(observed)
        ),
        Wait::RegistryFailed { message } => format!(
            "registry {:?} did not confirm the level of subject {} ({message}); retrying",
            observed.registry_name,
            subject(observed)
        ),
        Wait::SubjectMissing => format!(
            "registry {:?} accepts no level before the first version of subject {}; it is set as soon as there is \
             one",
            observed.registry_name,
            subject(observed)
        ),
    }
}

fn blocked_message(observed: &Observed, blocked: &Blocked) -> String {
    let (subject, registry) = (subject(observed), &observed.registry_name);
    match blocked {
        Blocked::Conflict { owner } => {
            format!(
                "the level of subject {subject} is owned by {owner}, which is older; delete one of the two; if they use different registries, set spec.identity on the SchemaRegistry"
            )
        }
        Blocked::Subject(why) => why.clone(),
        Blocked::RegistryNotFound => registry_not_found(registry),
        Blocked::RegistryTrouble(failure) => failure.message.clone(),
        Blocked::ReadOnly(why) => format!(
            "registry {registry:?} is read-only for subject {subject} ({}); the level is set once the mode is \
             READWRITE",
            one_line(why, 300)
        ),
        Blocked::Refused(why) => {
            format!("registry {registry:?} rejected the configuration of subject {subject}: {}", one_line(why, 300))
        }
        Blocked::RegistryFails { message } => format!(
            "registry {registry:?} repeatedly fails to set the level of subject {subject} ({message}); see the \
             registry's log"
        ),
        Blocked::FoughtOver { in_force } => format!(
            "another client {} the level of subject {subject}{} after {} was restored {PUT_BACKS_AN_HOUR} times \
             within an hour; stop it (it may be a SubjectConfig that reaches registry {registry:?} by another \
             URL) and set the annotation {RECONCILE_ANNOTATION}, or {}",
            if is_own(observed) { "changed" } else { "removed" },
            if is_own(observed) { format!(" to {in_force}") } else { String::new() },
            observed.wanted.map(|level| level.to_string()).unwrap_or_default(),
            if is_own(observed) {
                format!("put {in_force} in spec.compatibility")
            } else {
                "leave spec.compatibility unset".to_owned()
            }
        ),
        Blocked::NotHeld { in_force } => format!(
            "registry {registry:?} accepted the level for subject {subject} but still enforces {in_force}; change \
             the global level or this spec"
        ),
    }
}

fn is_own(observed: &Observed) -> bool {
    observed.level().is_some_and(|level| level.own.is_some())
}

fn would_set(observed: &Observed, level: &str) -> String {
    format!("would set the level of subject {} to {level}", subject(observed))
}

/// The quoted subject.
pub fn subject(observed: &Observed) -> String {
    observed.subject.as_ref().map(|subject| format!("{:?}", subject.as_str())).unwrap_or_default()
}
