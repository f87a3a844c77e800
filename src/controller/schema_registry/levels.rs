//! Adds the state of `spec.levels` to a registry resource's status. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{Management, Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::findings::Warning;
use crate::reconcile::common::conditions::ConditionContent;
use crate::reconcile::levels::removed::removed_entries;
use crate::reconcile::levels::state::RemovedEntries;
use crate::reconcile::levels::summary::Summary;
use crate::reconcile::{ConditionStatus, Result, one_line};

const MAX_MESSAGE: usize = 1024;
/// The CRD's limit.
const MAX_LOOSENING_ENTRIES: usize = 128;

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
                Some((reason, message)) => (ConditionStatus::False, reason, message),
                None if registry.spec.has_account() => (
                    ConditionStatus::True,
                    Reason::InSync,
                    summary.describe() + "; that counts the subjects that this account sees",
                ),
                None => (ConditionStatus::True, Reason::InSync, summary.describe()),
            }
        }
        (Some(Err(failure)), _) if failure.is_transient() => {
            (ConditionStatus::Unknown, failure.reason, failure.to_string())
        }
        (Some(Err(failure)), _) => (ConditionStatus::False, failure.reason, failure.to_string()),
        // After a restart, the earlier result stands until the first sweep has ended.
        (None, Some(previous)) if previous.observed_generation == generation => {
            next.levels.clone_from(&before.levels);
            next.conditions.push(previous.clone());
            return;
        }
        (None, _) => {
            (ConditionStatus::Unknown, Reason::Progressing, "the matching subjects have not all been read yet".into())
        }
    };
    let content = ConditionContent::new(truth, reason, one_line(&message, MAX_MESSAGE));
    next.conditions.push(content.into_condition(condition::LEVELS_APPLIED, previous, generation, now));
}

/// Sets `status.looseningLevels`, and returns the warnings about removed entries. `result` is None until they were read.
pub fn record_loosening_entries(
    next: &mut SchemaRegistryStatus,
    registry: &SchemaRegistry,
    result: Option<RemovedEntries>,
    before: &SchemaRegistryStatus,
) -> Option<Vec<Warning>> {
    let writes = registry.spec.management == Management::Full;
    let mut entries = registry.spec.levels.clone();
    entries.retain(|entry| entry.loosen == Some(true) && (writes || before.loosening_levels.contains(entry)));
    let mut removed = removed_entries(&before.loosening_levels, registry);
    let advice = match result {
        Some(result) => {
            removed = result.remaining;
            Some(result.advice)
        }
        None if removed.is_empty() => Some(Vec::new()),
        None => None,
    };
    next.loosening_levels = entries.into_iter().chain(removed).take(MAX_LOOSENING_ENTRIES).collect();
    advice
}
