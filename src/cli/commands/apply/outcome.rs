//! Turns the entries of the plan into those of what was done. No IO.

use std::collections::HashMap;

use crate::api::{ManagedKind, Reason, Schema};
use crate::cli::output::report::{Action, AppliedState, Entry};
use crate::cli::repository::resources::catalog::Catalog;
use crate::cli::verdict::live::report_predictions;
use crate::cli::verdict::preflight::{CheckedResources, empty_entry};
use crate::reconcile::apply::{Applied, Ending};
use crate::reconcile::dry_run::one_shot::Predictions;
use crate::reconcile::dry_run::prediction::Prediction;
use crate::reconcile::key_of;

/// The version and id that a Schema has in the registry.
fn version_and_id(schema: &Schema) -> Option<(i64, i64)> {
    let applied = schema.status.as_ref()?.last_applied.as_ref()?;
    Some((applied.version, applied.id))
}

/// `planned` has the Schemas with the statuses of the dry run.
pub fn report_outcome(catalog: &Catalog, checked: &mut CheckedResources, planned: &[Schema], applied: Vec<Applied>) {
    let before: HashMap<_, _> = planned.iter().map(|schema| (key_of(schema), version_and_id(schema))).collect();
    let mut endings: HashMap<_, _> = applied.into_iter().map(|it| ((it.kind, it.key), it.ending)).collect();
    let mut failures = Predictions::new();
    for (resource, entry) in checked.iter_mut() {
        let Some(kind) = resource.managed_kind().filter(|kind| *kind != ManagedKind::SchemaConsumer) else { continue };
        let key = (kind, resource.key.clone());
        let before = before.get(&resource.key).copied().flatten().filter(|_| kind == ManagedKind::Schema);
        match endings.remove(&key) {
            Some(Ending::InSync(after)) => mark_in_sync(entry, before, after),
            Some(Ending::Failed(prediction)) => {
                *entry = empty_entry(catalog, resource);
                failures.insert(key, *prediction);
            }
            Some(Ending::Left(why)) => {
                entry.action = Action::Unknown;
                entry.summary = format!("not finished: {}", why.unwrap_or_else(|| entry.summary.clone()));
            }
            None => mark_in_sync(entry, before, before),
        }
    }
    report_predictions(catalog, checked, &failures);
}

fn mark_in_sync(entry: &mut Entry, before: Option<(i64, i64)>, after: Option<(i64, i64)>) {
    let written = entry.action != Action::Unchanged;
    entry.summary = match (after, written) {
        (Some((version, id)), false) => format!("unchanged: version {version}, id {id}"),
        (Some((version, id)), true) if before == after => format!("set the level: version {version}, id {id}"),
        (Some((version, id)), true) => format!("registered: version {version}, id {id}"),
        (None, false) => "unchanged".to_owned(),
        (None, true) => "applied".to_owned(),
    };
    let (version, id) = after.unzip();
    entry.applied = Some(AppliedState { written, version, id });
}

/// The operator's remedies name `spec.adoption` and new resources. This replaces them with those of the command line.
pub fn reword_adoption_problems(predictions: &mut Predictions, why_not_found: impl Fn() -> String) {
    for Prediction { verdict, adoption_problem, .. } in predictions.values_mut() {
        let Some(problem) = adoption_problem else { continue };
        let remedy = match verdict.reason {
            Reason::NotAdopted => "or add --adopt to register this schema after it",
            _ => "only a revert in git history makes an older version the latest",
        };
        verdict.message = format!("{problem}; {}; {remedy}", why_not_found());
    }
}
