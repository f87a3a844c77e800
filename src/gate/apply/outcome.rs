//! Updates the report after the writes, so that each entry says what was done instead of what was planned. No IO.

use std::collections::{HashMap, HashSet};

use super::writes::Writes;
use crate::api::{Level, ManagedKind, Schema};
use crate::gate::compare::locations::location_in_text;
use crate::gate::verdict::change::{Action, AppliedState, Change};
use crate::gate::verdict::live::{has_own_report, report_predictions};
use crate::gate::verdict::preflight::{CheckedResources, empty_entry};
use crate::reconcile::apply::{ApplyResult, JobOutcome, Registration};
use crate::reconcile::dry_run::one_shot::Predictions;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::report::advice::is_about_a_gap;
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::LevelSource;
use crate::repository::formats::pinpoint::Location;
use crate::repository::resources::catalog::Catalog;

/// What the plan saw of a Schema's subject.
#[derive(Clone, Default)]
pub struct SubjectInPlan {
    version_and_id: Option<(i64, i64)>,
    /// The level in force, if the plan was only to set another one.
    replaced_level: Option<Level>,
    /// The level that was to be set before a new version.
    planned_level: Option<Level>,
}

impl SubjectInPlan {
    fn of(schema: &Schema) -> Option<SubjectInPlan> {
        let status = schema.status.as_ref()?;
        let compatibility = status.compatibility.as_ref();
        let level = compatibility.and_then(|compatibility| compatibility.level);
        let source = compatibility.and_then(|compatibility| compatibility.level_source.clone());
        let is_planned = status.latest_version.is_some() && source == Some(LevelSource::Planned.to_string());
        Some(SubjectInPlan {
            version_and_id: status.version_in_use(),
            replaced_level: if status.candidate.is_none() { level } else { None },
            planned_level: if is_planned { level } else { None },
        })
    }
}

/// Saves the state of each subject before the writes. `planned` has the Schemas with the statuses of the dry run.
pub fn seen_by_plan(planned: &[Schema]) -> HashMap<ObjectKey, SubjectInPlan> {
    planned.iter().filter_map(|schema| Some((key_of(schema), SubjectInPlan::of(schema)?))).collect()
}

/// Puts the result of each Schema and SubjectConfig into its entry.
pub fn report_outcome(
    catalog: &Catalog,
    checked: &mut CheckedResources,
    before: &HashMap<ObjectKey, SubjectInPlan>,
    mut results: HashMap<(ManagedKind, ObjectKey), ApplyResult>,
) {
    let mut partly_written = HashMap::new();
    let mut failures = Predictions::new();
    for (resource, entry) in checked.iter_mut() {
        let Some(kind) = resource.managed_kind().filter(|kind| *kind != ManagedKind::SchemaConsumer) else { continue };
        let key = (kind, resource.key.clone());
        let before = match before.get(&resource.key) {
            Some(before) if kind == ManagedKind::Schema => before.clone(),
            _ => SubjectInPlan::default(),
        };
        let level = resource.level();

        let Some(ApplyResult { ending, levels, registered, .. }) = results.remove(&key) else {
            if matches!(entry.action, Action::Create | Action::Update) {
                mark_unfinished(entry, None);
            } else {
                mark_in_sync(entry, &before, before.version_and_id, level);
            }
            continue;
        };
        if !matches!(ending, JobOutcome::InSync(_)) {
            partly_written.insert(resource.id, (levels, registered, !entry.loosenings.is_empty()));
        }
        match ending {
            JobOutcome::InSync(after) => {
                if after.is_level_denied {
                    entry.loosenings.clear();
                    mark_in_sync(entry, &SubjectInPlan { planned_level: None, ..before }, after.version_and_id, None);
                } else {
                    mark_in_sync(entry, &before, after.version_and_id, level);
                }
                let is_new_version = after.version_and_id != before.version_and_id;
                add_later_advice(entry, *after, is_new_version, || location_in_text(catalog, resource, None));
            }
            JobOutcome::Failed(prediction) => {
                *entry = empty_entry(catalog, resource);
                failures.insert(key, *prediction);
            }
            JobOutcome::Left(why) => mark_unfinished(entry, why),
        }
    }
    report_predictions(catalog, checked, &failures);

    for (resource, entry) in checked {
        let Some((levels, registered, was_to_loosen)) = partly_written.remove(&resource.id) else { continue };
        entry.loosenings.clear();
        for change in levels {
            entry.add_write(format!("~ changed the level from {} to {}", change.from, change.to));
            entry.loosenings.extend(was_to_loosen.then(|| (entry.subject.clone(), change)));
        }
        if let Some((version, id)) = registered {
            entry.add_write(format!("+ registered version {version}, id {id}"));
        }
    }
}

pub fn report_releases(checked: &mut CheckedResources, written: &HashMap<ObjectKey, Vec<String>>) {
    for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.schema().is_some()) {
        written.get(&resource.key).into_iter().flatten().for_each(|line| entry.add_write(line.clone()));
    }
}

fn mark_unfinished(entry: &mut Change, why: Option<String>) {
    entry.action = Action::Unknown;
    entry.summary = format!("not finished: {}", why.as_ref().unwrap_or(&entry.summary));
    entry.loosenings.clear();
}

/// Puts what was written for `spec.global` and `spec.levels` into the entries of the registry resources.
pub fn report_settings(checked: &mut CheckedResources, writes: &Writes) {
    for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.registry().is_some()) {
        if entry.action == Action::Update && writes.has_all_settings {
            entry.summary = "applied the global settings".to_owned();
            entry.applied = Some(AppliedState { written: true, version: None, id: None });
        } else if entry.action == Action::Update {
            let has_global = resource.registry().is_some_and(|registry| registry.spec.global.is_some());
            let done = (has_global && writes.has_global_settings).then(|| "spec.global is applied".to_owned());
            mark_unfinished(entry, done);
            entry.changes.clear();
            for change in writes.global_levels.iter().filter(|_| has_global) {
                entry.add_write(format!("~ compatibility: {change}"));
                entry.loosenings.extend(change.is_loosening().then_some((None, *change)));
            }
        }

        // The plan could not list the subjects that this run has created.
        let listed: HashSet<_> = entry.changes.iter().cloned().collect();
        for (_, subject, change) in writes.entry_levels.iter().filter(|(registry, ..)| *registry == resource.id) {
            let line = format!("~ {subject}: {change}");
            if !listed.contains(&line) {
                entry.add_write(line);
            }
            if !writes.has_all_settings && change.is_loosening() {
                entry.loosenings.push((Some(subject.clone()), *change));
            }
        }
    }
}

/// Adds the advice that only the write has shown.
///
/// Without a new version, only advice about a *gap* is current: the registry differs from the files, although there is
/// nothing to write. The rest is about an earlier change.
fn add_later_advice(entry: &mut Change, after: Registration, is_new_version: bool, location: impl Fn() -> Location) {
    entry.findings.retain(|finding| !is_about_a_gap(&finding.code));
    let planned: Vec<_> = entry.findings.iter().map(|finding| finding.code.clone()).collect();
    for advice in after.advice {
        let is_current = is_new_version || is_about_a_gap(&advice.code);
        if is_current && !planned.contains(&advice.code) && !has_own_report(&advice.code) {
            entry.warn(&advice.code, advice.message, location());
        }
    }
    // Obstacles keep producers from finding their version. Replace the predicted ones with the observed ones, except
    // those that come from comparing the old version with the new.
    if let Some(found) = after.obstacles {
        let obstacles = entry.obstacles.get_or_insert_default();
        obstacles.retain(LookupProblem::is_of_change);
        let is_reported = |new: &LookupProblem| obstacles.iter().any(|known| known.advice() == new.advice());
        obstacles.extend(Vec::from_iter(found.into_iter().filter(|new| !is_reported(new))));
    }
}

/// Reports a resource as in sync. `after` is a Schema's version and id, and `level` the declared level.
fn mark_in_sync(entry: &mut Change, before: &SubjectInPlan, after: Option<(i64, i64)>, level: Option<Level>) {
    let write = if entry.action == Action::Unchanged { None } else { describe_write(before, after, level) };
    let written = write.is_some();
    if !written {
        entry.action = Action::Unchanged;
        entry.changes = Vec::new();
    }

    entry.summary = write.unwrap_or_else(|| "unchanged".to_owned());
    if let Some((version, id)) = after {
        entry.summary += &format!(": version {version}, id {id}");
    }
    if let Some(level) = level
        && entry.action == Action::Create
    {
        entry.summary += &format!(", level {level}");
    }
    let (version, id) = after.unzip();
    entry.applied = Some(AppliedState { written, version, id });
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
