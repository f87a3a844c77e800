//! Says what `apply` has done about a resource, instead of what it had planned.

use std::collections::HashSet;

use super::assess::details::{has_own_report, with_own_remedy};
use super::assessment::Assessment;
use super::case::{Case, Written};
use super::diagnostic::Diagnostic;
use super::verdict::{Action, AppliedState};
use crate::api::{Level, ManagedKind, SchemaRegistry};
use crate::codes::Code;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::facts::pipeline::{SubjectInPlan, Writes};
use crate::reconcile::interface::{JobOutcome, LookupProblem};

/// None before the writes, and for a resource that is never written.
pub fn of(case: &Case<'_>) -> Option<Written> {
    let writes = case.unit.pipeline.as_ref()?.writes()?;
    match case.resource().managed_kind() {
        Some(ManagedKind::Schema | ManagedKind::SubjectConfig) => Some(of_subject(case, writes)),
        _ => case.resource().registry().map(|registry| of_registry(case, registry, writes)),
    }
}

fn of_subject(case: &Case<'_>, writes: &Writes) -> Written {
    let resource = case.resource();
    let key = resource.schema().map(|_| &resource.key);
    let before = key.and_then(|key| writes.before.get(key)).copied().unwrap_or_default();
    let write = case.unit.write_of(case.facts);
    let ending = match write.map(|write| &write.ending) {
        None if case.action().writes() => unfinished(case, None),
        None => in_sync(case, before, before.version_and_id, resource.level()),
        Some(JobOutcome::InSync(after)) if after.is_level_denied => {
            let before = SubjectInPlan { planned_level: None, ..before };
            Written { loosenings: Vec::new(), ..in_sync(case, before, after.version_and_id, None) }
        }
        Some(JobOutcome::InSync(after)) => in_sync(case, before, after.version_and_id, resource.level()),
        // The assessment is that of the failure.
        Some(JobOutcome::Failed(_)) => Written { loosenings: Vec::new(), ..as_assessed(case) },
        Some(JobOutcome::Left(why)) => unfinished(case, why.as_ref()),
    };

    // What a resource has written before it failed.
    let partial = write.filter(|write| !matches!(write.ending, JobOutcome::InSync(_)));
    let levels = partial.map_or(&[][..], |write| &write.levels);
    let of_levels = levels.iter().map(|change| format!("~ changed the level from {} to {}", change.from, change.to));
    let of_version = partial
        .and_then(|write| write.registered)
        .map(|(version, id)| format!("+ registered version {version}, id {id}"));
    let of_releases = key.and_then(|key| writes.releases.get(key)).into_iter().flatten().cloned();
    let loosened = levels
        .iter()
        .filter(|_| !case.facts.loosenings().is_empty())
        .map(|change| (case.facts.subject.clone(), *change));
    Written {
        lines: of_levels.chain(of_version).chain(of_releases).collect(),
        loosenings: ending.loosenings.into_iter().chain(loosened).collect(),
        ..ending
    }
}

/// What was written for `spec.global` and `spec.levels`.
fn of_registry(case: &Case<'_>, registry: &SchemaRegistry, writes: &Writes) -> Written {
    let has_global = registry.spec.global.is_some();
    let ending = match case.action() {
        Action::Update if writes.has_all_settings => Written {
            summary: "applied the global settings".into(),
            applied: Some(AppliedState { written: true, version: None, id: None }),
            ..as_assessed(case)
        },
        Action::Update => {
            let levels = || writes.global_levels.iter().filter(|_| has_global);
            Written {
                keeps_diff: false,
                lines: levels().map(|change| format!("~ compatibility: {change}")).collect(),
                loosenings: levels().filter(|change| change.is_loosening()).map(|change| (None, *change)).collect(),
                ..unfinished(
                    case,
                    (has_global && writes.has_global_settings).then_some(&"spec.global is applied".into()),
                )
            }
        }
        _ => as_assessed(case),
    };

    // The plan could not list the subjects that this run has created.
    let listed: HashSet<_> = case.assessed.changes.iter().filter(|_| ending.keeps_diff).collect();
    let own = || writes.entry_levels.iter().filter(|(registry, ..)| *registry == case.resource().id);
    let lines =
        own().map(|(_, subject, change)| format!("~ {subject}: {change}")).filter(|line| !listed.contains(line));
    let loosened = own().filter(|(.., change)| !writes.has_all_settings && change.is_loosening());
    Written {
        lines: ending.lines.into_iter().chain(lines).collect(),
        loosenings: ending
            .loosenings
            .into_iter()
            .chain(loosened.map(|(_, subject, change)| (Some(subject.clone()), *change)))
            .collect(),
        ..ending
    }
}

fn as_assessed(case: &Case<'_>) -> Written {
    let Assessment { action, summary, loosenings, .. } = case.assessed;
    let (summary, loosenings) = (summary.clone(), loosenings.clone());
    Written { action: *action, summary, applied: None, keeps_diff: true, lines: Vec::new(), loosenings }
}

fn unfinished(case: &Case<'_>, why: Option<&Sentence>) -> Written {
    let summary = sentence!("not finished: {}", why.unwrap_or(&case.assessed.summary));
    Written { action: Action::Unknown, summary, loosenings: Vec::new(), ..as_assessed(case) }
}

/// `after` is a Schema's version and id, and `level` the declared level.
fn in_sync(case: &Case<'_>, before: SubjectInPlan, after: Option<(i64, i64)>, level: Option<Level>) -> Written {
    let write = if case.action() == Action::Unchanged { None } else { describe_write(&before, after, level) };
    let written = write.is_some();
    let action = if written { case.action() } else { Action::Unchanged };
    let mut summary = write.unwrap_or_else(|| "unchanged".to_owned());
    summary.extend(after.map(|(version, id)| format!(": version {version}, id {id}")));
    summary.extend(level.filter(|_| action == Action::Create).map(|level| format!(", level {level}")));
    let (version, id) = after.unzip();
    Written {
        action,
        summary: summary.into(),
        applied: Some(AppliedState { written, version, id }),
        keeps_diff: written,
        ..as_assessed(case)
    }
}

/// Describes what was written for a planned change. Returns None if the registry stored nothing.
fn describe_write(before: &SubjectInPlan, after: Option<(i64, i64)>, level: Option<Level>) -> Option<String> {
    // A SubjectConfig has no version.
    if after.is_none() {
        return Some(match level {
            Some(level) => format!("applied, with the level {level}"),
            None => "applied".to_owned(),
        });
    }
    // The Schema stays at an earlier version, so only its level can have been written.
    if after < before.version_and_id {
        return before.planned_level.map(|level| format!("changed the level to {level}"));
    }
    if after != before.version_and_id {
        return Some(match before.planned_level {
            Some(level) => format!("changed the level to {level}, and registered"),
            None => "registered".to_owned(),
        });
    }
    match (before.replaced_level, level) {
        (Some(old), Some(new)) if old != new => Some(format!("changed the level from {old} to {new}")),
        (Some(_), Some(new)) => Some(format!("set the level {new}")),
        // The registry treats the text as the version that it has already.
        _ => None,
    }
}

/// The advice that only the write has shown.
///
/// Without a new version, only advice about a *gap* is current: the registry differs from the files, although there is
/// nothing to write. The rest is about an earlier change.
pub fn later_advice(case: &Case<'_>) -> Vec<Diagnostic> {
    let Some(after) = case.unit.registration_of(case.facts) else { return Vec::new() };
    let before = case.unit.pipeline.as_ref().and_then(|pipeline| pipeline.writes()?.before.get(&case.resource().key));
    let is_new_version = after.version_and_id != before.and_then(|before| before.version_and_id);
    let is_new = |code: Code| {
        (is_new_version || code.is_about_a_gap()) && !case.assessed.has_finding(code) && !has_own_report(code)
    };
    let advice = after.advice.iter().filter(|advice| is_new(advice.code));
    advice.map(|advice| Diagnostic::from_warning(&with_own_remedy(advice, case.resource()), case.at_text())).collect()
}

/// Why producers may not find their version, if a registry has shown that. What a write has observed replaces the
/// prediction, except for what comes from comparing the old version with the new.
pub fn observed_obstacles(case: &Case<'_>) -> Option<Vec<LookupProblem>> {
    let Some(found) = case.unit.registration_of(case.facts).and_then(|after| after.obstacles.as_ref()) else {
        return case.assessed.obstacles.clone();
    };
    let of_change = || case.assessed.obstacles.iter().flatten().filter(|obstacle| obstacle.is_of_change());
    let new = found.iter().filter(|new| of_change().all(|known| !known.is_same_as(new)));
    Some(of_change().chain(new).cloned().collect())
}
