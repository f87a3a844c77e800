//! Adds the state of `spec.backup` to a registry resource's status. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::reconcile::connection::backup_report::BackupReport;
use crate::reconcile::one_line;

const MAX_MESSAGE: usize = 1024;

/// `report` is that of the current spec.
pub fn add(
    next: &mut SchemaRegistryStatus,
    registry: &SchemaRegistry,
    report: BackupReport,
    before: &SchemaRegistryStatus,
    now: &Time,
) {
    if registry.spec.backup.is_none() {
        next.backup = None;
        return;
    }
    let previous = find_condition(&before.conditions, condition::BACKED_UP);
    let (status, reason, message) = match (report.failure, &report.stored) {
        (Some(failure), _) => ("False", Reason::BackupFailed, failure),
        (None, Some(stored)) => {
            let unpruned =
                report.unpruned.map(|why| format!("; old backups are not pruned: {why}")).unwrap_or_default();
            let shared = match report.is_prefix_shared {
                true => "; another registry resource writes to this prefix too, so give each one its own",
                false => "",
            };
            let gaps: String = report.gaps.iter().map(|gap| format!(" [{gap}]")).collect();
            let message = format!("the newest backup is {}{unpruned}{shared}; not in it:{gaps}", stored.object);
            ("True", Reason::BackedUp, message)
        }
        (None, None) => ("Unknown", Reason::Progressing, "the first backup has not finished yet".to_owned()),
    };
    let current = Condition {
        type_: condition::BACKED_UP.to_owned(),
        status: status.to_owned(),
        reason: reason.to_string(),
        message: one_line(&message, MAX_MESSAGE),
        observed_generation: next.observed_generation,
        last_transition_time: previous
            .filter(|previous| previous.status == status)
            .map_or(now, |previous| &previous.last_transition_time)
            .clone(),
    };
    // After a restart, the earlier result stands until the first attempt has ended.
    let still_stands =
        |previous: &&Condition| status == "Unknown" && previous.observed_generation == next.observed_generation;
    next.conditions.push(previous.filter(still_stands).cloned().unwrap_or(current));
    next.backup = report.stored.or_else(|| before.backup.clone());
}
