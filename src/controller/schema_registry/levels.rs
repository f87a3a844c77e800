//! Adds the state of `spec.levels` to a registry resource's status. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::reconcile::common::conditions::ConditionContent;
use crate::reconcile::levels::summary::Summary;
use crate::reconcile::{Result, Truth, one_line};

const MAX_MESSAGE: usize = 1024;

/// Sets `status.levels` and adds the `LevelsApplied` condition. `last_sweep` must be that of the current spec.
pub fn add(
    next: &mut SchemaRegistryStatus,
    registry: &SchemaRegistry,
    last_sweep: Option<Result<Summary>>,
    before: &SchemaRegistryStatus,
    now: &Time,
) {
    next.levels.clear();
    if registry.spec.levels.is_empty() {
        next.inherited_settings.clear();
        return;
    }
    let generation = next.observed_generation;
    let previous = find_condition(&before.conditions, condition::LEVELS_APPLIED);
    let (truth, reason, message) = match (last_sweep, previous) {
        (Some(Ok(summary)), _) => {
            next.levels = summary.status();
            next.inherited_settings.clone_from(&summary.inherited_settings);
            match summary.problems().into_iter().next() {
                Some((reason, message)) => (Truth::False, reason, message),
                None => (Truth::True, Reason::InSync, summary.describe()),
            }
        }
        (Some(Err(failure)), _) if failure.passes => (Truth::Unknown, failure.reason, failure.message),
        (Some(Err(failure)), _) => (Truth::False, failure.reason, failure.message),
        // After a restart, the earlier result stands until the first sweep has ended.
        (None, Some(previous)) if previous.observed_generation == generation => {
            next.levels.clone_from(&before.levels);
            next.conditions.push(previous.clone());
            return;
        }
        (None, _) => (Truth::Unknown, Reason::Progressing, "the matching subjects have not all been read yet".into()),
    };
    let content = ConditionContent::new(truth, reason, one_line(&message, MAX_MESSAGE));
    next.conditions.push(content.into_condition(condition::LEVELS_APPLIED, previous, generation, now));
}
