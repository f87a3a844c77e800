//! Adds the state of `spec.backup` to a registry resource's status. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{BackupStatus, Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::reconcile::common::conditions::ConditionContent;
use crate::reconcile::connection::backup_report::BackupReport;
use crate::reconcile::{ConditionStatus, one_line};

const MAX_MESSAGE: usize = 1024;

/// Sets `status.backup` and adds the `BackedUp` condition. `report` must be that of the current spec.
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
    next.conditions.push(backed_up(&report, previous, next.observed_generation, now));
    next.backup = report.stored.or_else(|| before.backup.clone());
}

fn backed_up(report: &BackupReport, previous: Option<&Condition>, generation: Option<i64>, now: &Time) -> Condition {
    let build = |truth, reason, message: &str| ConditionContent::new(truth, reason, one_line(message, MAX_MESSAGE));
    let content = if let Some(failure) = &report.failure {
        build(ConditionStatus::False, Reason::BackupFailed, failure)
    } else if let Some(stored) = &report.stored {
        build(ConditionStatus::True, Reason::BackedUp, &describe(stored, report))
    } else if let Some(previous) = previous
        && previous.observed_generation == generation
    {
        // After a restart, the earlier result stands until the first attempt has ended.
        return previous.clone();
    } else {
        build(ConditionStatus::Unknown, Reason::Progressing, "the first backup has not finished yet")
    };
    content.into_condition(condition::BACKED_UP, previous, generation, now)
}

fn describe(stored: &BackupStatus, report: &BackupReport) -> String {
    let mut message = format!("the newest backup is {}", stored.object);
    if let Some(why) = &report.unpruned {
        message.push_str(&format!("; old backups are not pruned: {why}"));
    }
    if report.is_prefix_shared {
        message.push_str("; another registry resource writes to this prefix too, so give each one its own");
    }
    let gaps: String = report.gaps.iter().map(|gap| format!(" [{gap}]")).collect();
    format!("{message}; not in it:{gaps}")
}
