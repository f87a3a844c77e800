//! Turns the entries of the plan into those of what was done. No IO.

use std::collections::HashMap;

use crate::api::{Level, ManagedKind, Reason, Schema};
use crate::cli::output::report::{Action, AppliedState, Entry};
use crate::cli::repository::resources::catalog::Catalog;
use crate::cli::verdict::details::{location_in_text, with_project_settings};
use crate::cli::verdict::live::report_predictions;
use crate::cli::verdict::preflight::{CheckedResources, empty_entry};
use crate::reconcile::apply::{Applied, Ending, Registration};
use crate::reconcile::dry_run::one_shot::Predictions;
use crate::reconcile::dry_run::prediction::Prediction;
use crate::reconcile::schema::report::advice::is_about_lookups;
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::LevelSource;

/// What the plan saw of a Schema's subject.
#[derive(Clone, Default)]
pub struct Before {
    registration: Registration,
    /// The level in force, if the plan was only to set another one.
    replaced_level: Option<Level>,
    /// The level that was to be set before a new version.
    planned_level: Option<Level>,
}

impl Before {
    fn of(schema: &Schema) -> Option<Before> {
        let status = schema.status.as_ref()?;
        let compatibility = status.compatibility.as_ref();
        let level = compatibility.and_then(|compatibility| compatibility.level);
        let source = compatibility.and_then(|compatibility| compatibility.level_source.clone());
        let is_planned = status.latest_version.is_some() && source == Some(LevelSource::Planned.to_string());
        Some(Before {
            registration: Registration::of(schema),
            replaced_level: level.filter(|_| status.candidate.is_none()),
            planned_level: level.filter(|_| is_planned),
        })
    }
}

/// `planned` has the Schemas with the statuses of the dry run.
pub fn seen_by_plan(planned: &[Schema]) -> HashMap<ObjectKey, Before> {
    planned.iter().filter_map(|schema| Some((key_of(schema), Before::of(schema)?))).collect()
}

pub fn report_outcome(
    catalog: &Catalog,
    checked: &mut CheckedResources,
    before: &HashMap<ObjectKey, Before>,
    applied: Vec<Applied>,
) {
    let mut endings: HashMap<_, _> =
        applied.into_iter().map(|result| ((result.kind, result.key), result.ending)).collect();
    let mut failures = Predictions::new();
    for (resource, entry) in checked.iter_mut() {
        let Some(kind) = resource.managed_kind().filter(|kind| *kind != ManagedKind::SchemaConsumer) else { continue };
        let key = (kind, resource.key.clone());
        let before = before.get(&resource.key).filter(|_| kind == ManagedKind::Schema).cloned().unwrap_or_default();
        let level = resource
            .schema()
            .map_or(resource.config().and_then(|it| it.spec.compatibility), |it| it.spec.compatibility);
        // A resource that the plan would not change has no ending.
        match endings.remove(&key).unwrap_or_else(|| Ending::InSync(before.registration.clone())) {
            Ending::InSync(after) => {
                mark_in_sync(entry, &before, after.version_and_id, level);
                // The plan's advice was about the version that was the latest then.
                entry.findings.retain(|finding| !is_about_lookups(&finding.code));
                for advice in after.lookup_advice {
                    let message = with_project_settings(resource, advice.message);
                    entry.warn(&advice.code, message, location_in_text(catalog, resource, None));
                }
            }
            Ending::Failed(prediction) => {
                *entry = empty_entry(catalog, resource);
                failures.insert(key, *prediction);
            }
            Ending::Left(why) => {
                entry.action = Action::Unknown;
                entry.summary = format!("not finished: {}", why.unwrap_or_else(|| entry.summary.clone()));
            }
        }
    }
    report_predictions(catalog, checked, &failures);
}

/// `after` is a Schema's version and id, and `level` the declared level.
fn mark_in_sync(entry: &mut Entry, before: &Before, after: Option<(i64, i64)>, level: Option<Level>) {
    let done = match (after, before.replaced_level.zip(level)) {
        _ if entry.action == Action::Unchanged => None,
        (None, _) => Some(level.map_or("applied".to_owned(), |level| format!("applied, with the level {level}"))),
        _ if after != before.registration.version_and_id => Some(
            before
                .planned_level
                .map_or("registered".to_owned(), |level| format!("changed the level to {level}, and registered")),
        ),
        (_, Some((old, new))) if old != new => Some(format!("changed the level from {old} to {new}")),
        (_, Some((_, new))) => Some(format!("set the level {new}")),
        // The registry took the text for the version that it has already.
        (_, None) => None,
    };
    let written = done.is_some();
    if !written {
        (entry.action, entry.changes) = (Action::Unchanged, Vec::new());
    }
    let place = after.map(|(version, id)| format!(": version {version}, id {id}")).unwrap_or_default();
    entry.summary = done.unwrap_or_else(|| "unchanged".to_owned()) + &place;
    let (version, id) = after.unzip();
    entry.applied = Some(AppliedState { written, version, id });
}

/// The operator's remedies name `spec.adoption` and new resources. This replaces them with those of the command line.
pub fn reword_adoption_problems(predictions: &mut Predictions, remedy: impl Fn(Reason) -> String) {
    for Prediction { verdict, adoption_problem, .. } in predictions.values_mut() {
        if let Some(problem) = adoption_problem {
            verdict.message = format!("{problem}; {}", remedy(verdict.reason));
        }
    }
}
