//! Builds the status of a `SubjectConfig` from the outcome of a reconcile. Pure.

use std::time::Duration;

use super::audit_history::Audit;
use super::drive::ConfigOutcome;
use super::plan::{Observed, Plan};
use crate::api::{LevelStatus, Reason, SubjectConfigStatus};
use crate::codes::Code;
use crate::findings::Warning;
use crate::findings::render;
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::common::messages::paused_message;
use crate::reconcile::common::missing_registry;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::settings::Inheritance;
use crate::reconcile::settings::record::is_about_retained;
use crate::reconcile::unanswered::{MAY_ARRIVE, is_awaited};
use crate::reconcile::{ConditionStatus, Progress, Verdict, conditions, frozen, one_line};
use crate::registry::LevelInForce;

/// The CRD's limit for `status.plan`.
const MAX_PLAN: usize = 1024;

/// The status to write, or None to keep the current one.
pub fn status(outcome: &ConfigOutcome) -> Option<SubjectConfigStatus> {
    let (ConfigOutcome { before, observed, plan, audit, copies, .. }, verdict) = (outcome, verdict(outcome));
    let planned = match plan {
        Plan::Keep => return None,
        // The registry resource may be missing only briefly, during a namespace deletion or an apply.
        Plan::RegistryNotFound(missed_for) if *missed_for < observed.timings.missing_registry_grace => return None,
        Plan::Paused => {
            let conditions = frozen(&verdict, &before.conditions, before.observed_generation, &observed.now);
            return Some(SubjectConfigStatus { conditions, ..before.clone() });
        }
        Plan::Report(failure) if failure.reason == Reason::Planned => Some(one_line(&failure.to_string(), MAX_PLAN)),
        _ => None,
    };
    let inheritance = observed.snapshot().and_then(|snapshot| snapshot.settings.changes.inheritance.as_ref());
    let mut advice = inheritance.map(Inheritance::advice).unwrap_or_default();
    match observed.snapshot() {
        Some(snapshot) => {
            let warnings = snapshot.settings.retained.iter().filter(|retained| retained.is_warning);
            advice.extend(warnings.map(|retained| retained.advice.clone()));
        }
        None => advice.extend(Warning::recorded(&before.advice).filter(|advice| is_about_retained(advice.code))),
    }
    match &outcome.obstacles {
        Some(obstacles) => advice.extend(obstacles.iter().map(LookupProblem::advice)),
        None => advice.extend(Warning::recorded(&before.advice).filter(|advice| advice.code == Code::NotFindable)),
    }
    advice.extend(outcome.new_level_advice.clone());
    let has_versions = match audit {
        Audit::Done(_) => true,
        Audit::NoVersions => false,
        Audit::NotRead => before.history.is_some(),
    };
    if !has_versions && let Ok(subject) = &observed.subject {
        advice.extend(wildcard_advice(subject.as_str()));
    }
    Some(SubjectConfigStatus {
        observed_generation: Some(observed.generation),
        subject: observed.subject.as_ref().ok().map(ToString::to_string),
        compatibility: observed
            .snapshot()
            .map_or(before.compatibility.clone(), |snapshot| snapshot.level.map(level_status)),
        history: match audit {
            Audit::Done(history) => Some(history.clone()),
            Audit::NoVersions => None,
            Audit::NotRead => before.history.clone().filter(|previous| Some(previous.level) == observed.wanted()),
        },
        put_backs: observed.put_backs.clone(),
        inherited_settings: match inheritance {
            Some(inheritance) if planned.is_none() && !inheritance.is_first => inheritance.copies.clone(),
            _ => copies.clone(),
        },
        applied_settings: outcome.applied,
        unanswered_writes: outcome.unanswered_writes.clone(),
        plan: planned,
        owned_elsewhere: observed.claim.is_owned_elsewhere(),
        advice: advice.iter().map(render::advice).collect(),
        conditions: deadline(outcome).record(conditions(
            &verdict,
            &before.conditions,
            observed.generation,
            &observed.now,
        )),
    })
}

fn wildcard_advice(subject: &str) -> Option<Warning> {
    if !subject.contains(['*', '?']) {
        return None;
    }
    let message = format!(
        "{:?} is taken as the name of one subject, not as a pattern; to set the level of many subjects, use \
         spec.levels of the registry resource",
        one_line(subject, 200)
    );
    Some(Warning::new(Code::WildcardInSubject, message))
}

pub fn level_status(level: LevelInForce) -> LevelStatus {
    LevelStatus { level: level.level, level_source: level.source.to_string() }
}

/// An edit starts a new wait.
fn deadline(ConfigOutcome { before, observed, .. }: &ConfigOutcome) -> Deadline {
    let is_edited = before.observed_generation != Some(observed.generation);
    Deadline::of(if is_edited { &[] } else { &before.conditions }, observed.timings.wait_deadline, &observed.now)
}

/// The content of the conditions.
pub fn verdict(outcome: &ConfigOutcome) -> Verdict {
    let ConfigOutcome { before, observed, plan, audit, .. } = outcome;
    let (name, registry) = (observed.name(), &observed.registry_name);
    match plan {
        Plan::Keep | Plan::Paused => Verdict::new(
            ConditionStatus::Unknown,
            Progress::Settled,
            Reason::Paused,
            paused_message(observed.paused_by.as_deref()),
        ),
        Plan::InSync => {
            let mut message = in_sync(observed, audit);
            if is_awaited(&outcome.unanswered_writes, None, &observed.timings, &observed.now) {
                message = format!("{message}; {MAY_ARRIVE}");
            }
            Verdict::new(ConditionStatus::True, Progress::Settled, Reason::InSync, message)
        }
        Plan::Write(_) => Verdict::new(
            ConditionStatus::False,
            Progress::Reconciling,
            Reason::Progressing,
            format!("applying the settings of subject {name}"),
        ),
        Plan::RegistryNotFound(missed_for) => {
            let may_arrive = *missed_for < observed.timings.missing_timeout;
            let progress = if may_arrive { Progress::Reconciling } else { Progress::Stalled };
            let message = missing_registry::message(registry, &observed.other_registries, before.has_used_registry());
            Verdict::new(ConditionStatus::False, progress, Reason::RegistryNotFound, message)
        }
        Plan::Report(failure) => deadline(outcome).apply(Verdict::of(failure), Duration::ZERO, &observed.now),
    }
}

fn in_sync(observed: &Observed, audit: &Audit) -> String {
    let name = observed.name();
    match (observed.wanted(), observed.snapshot().and_then(|snapshot| snapshot.level)) {
        (Some(level), _) => format!("the level of subject {name} is {level}{}", findings(audit)),
        (None, Some(LevelInForce { level, source, .. })) if observed.declared.is_empty() => format!(
            "the level of subject {name} is not managed (spec.compatibility is unset); the effective level is {level} (source: {source})"
        ),
        (None, _) => format!("the settings of subject {name} match the spec"),
    }
}

/// A suffix for Ready's message if the subject has no versions, violates the level or can accept no new version.
fn findings(audit: &Audit) -> String {
    let history = match audit {
        Audit::NotRead => return String::new(),
        Audit::NoVersions => {
            return "; the subject has no versions yet, so check its name if that is unexpected".to_owned();
        }
        Audit::Done(history) => history,
    };
    match history.advice.iter().find(|advice| advice.code() == Some(Code::SubjectFrozen)) {
        Some(advice) => format!("; {}", advice.message),
        None if !history.violations.is_empty() => format!("; {}", history.summary),
        None => String::new(),
    }
}
