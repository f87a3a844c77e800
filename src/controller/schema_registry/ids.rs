//! Adds the state of the known ids to a registry resource's status: `IdsIntact`, and the record of a loss. Pure.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{DELETED_IDS_ANNOTATION, Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::ids::danger::Danger;
use crate::ids::known::Annotations;
use crate::ids::set::IdSet;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::connection::suspension::Suspension;
use crate::reconcile::{Connection, Truth, one_line};

/// Room for three commands, one of which lists ids.
const MAX_MESSAGE: usize = 4096;

/// What a connection knows about its ids.
pub struct IdReport {
    /// False if the ids are not checked, because the registry is disposable or a replica.
    pub is_checked: bool,
    pub suspension: Option<Suspension>,
    pub findings: Option<Arc<Findings>>,
    pub has_unread_backups: bool,
    /// The ids that backups hold, and that count as deleted.
    pub deleted: IdSet,
}

impl IdReport {
    pub fn of(connection: &Connection, is_disposable: bool) -> IdReport {
        let backups = connection.ledger.backups.borrow().clone();
        IdReport {
            is_checked: connection.watches_ids() && !is_disposable,
            suspension: connection.ledger.suspension(),
            findings: connection.ledger.findings(),
            has_unread_backups: matches!(backups, Backups::Unread) || connection.ledger.has_unreadable_backups(),
            deleted: if let Backups::Read(timeline) = backups { timeline.deleted_ids() } else { IdSet::default() },
        }
    }
}

/// Without a report, because there is no connection, both conditions stay as they are.
pub fn add(
    next: &mut SchemaRegistryStatus,
    registry: &SchemaRegistry,
    report: Option<IdReport>,
    before: &SchemaRegistryStatus,
    now: &Time,
) {
    let previous = |kind| find_condition(&before.conditions, kind);
    let Some(report) = report else {
        next.conditions
            .extend([condition::IDS_INTACT, condition::LOSS_RECORDED].into_iter().filter_map(previous).cloned());
        return;
    };
    let generation = next.observed_generation.filter(|generation| *generation >= 0);
    let condition = |kind: &'static str, truth: Truth, reason: Reason, message: String| {
        let status = format!("{truth:?}");
        let since = previous(kind).filter(|found| found.status == status).map(|found| &found.last_transition_time);
        Condition {
            type_: kind.to_owned(),
            status,
            reason: reason.to_string(),
            message,
            observed_generation: generation,
            last_transition_time: since.unwrap_or(now).clone(),
        }
    };
    let intact = match (verdict(registry, &report), previous(condition::IDS_INTACT)) {
        (Some((truth, reason, message)), _) => {
            condition(condition::IDS_INTACT, truth, reason, with_annotation_note(registry, &message))
        }
        // After a restart, the earlier result stands until the first check has ended.
        (None, Some(earlier)) => Condition { observed_generation: generation, ..earlier.clone() },
        (None, None) => {
            let message = "the known ids have not been checked yet".to_owned();
            condition(condition::IDS_INTACT, Truth::Unknown, Reason::Progressing, message)
        }
    };
    let loss = report.suspension.as_ref().and_then(Suspension::loss);
    if let Some(loss) = loss {
        let lost = Reason::RegistryIdentityChanged;
        let earlier = previous(condition::READY).filter(|ready| ready.reason == lost.as_str());
        let details = report.findings.as_ref().map(|findings| {
            with_annotation_note(registry, &id_messages::loss(registry, findings, report.has_unread_backups))
        });
        if let Some(details) = details.or_else(|| Some(earlier?.message.clone())) {
            let summaries = next.conditions.iter_mut().filter(|found| found.reason == lost.as_str());
            summaries.for_each(|summary| summary.message.clone_from(&details));
        }
        let record = serde_json::to_string(loss).unwrap_or_default();
        next.conditions.push(condition(condition::LOSS_RECORDED, Truth::True, lost, record));
    }
    if report.is_checked || loss.is_some() {
        next.conditions.push(intact);
    }
}

/// None while there is nothing new to say.
fn verdict(registry: &SchemaRegistry, report: &IdReport) -> Option<(Truth, Reason, String)> {
    let findings = report.findings.as_ref()?;
    Some(match report.suspension {
        Some(Suspension::Lost(_)) => {
            (Truth::False, Reason::RegistryIdentityChanged, "the registry has lost ids; see Ready".to_owned())
        }
        Some(_) => return None,
        None if findings.danger == Danger::Unknown => {
            (Truth::Unknown, Reason::RegistryError, id_messages::unreadable(registry, &findings.blocking))
        }
        None if !findings.gone().is_empty() => {
            (Truth::False, Reason::IdsMissing, id_messages::missing(registry, findings))
        }
        None if report.has_unread_backups => {
            (Truth::Unknown, Reason::WaitingForBackups, "the backups cannot be read; see BackedUp".to_owned())
        }
        None if !findings.unreadable.is_empty() => {
            let message =
                format!("this account cannot read {}, so they are not checked", findings.unreadable.describe());
            (Truth::Unknown, Reason::RegistryError, message)
        }
        None if !findings.exempt_in_use.is_empty() => {
            let message = format!(
                "the annotation {DELETED_IDS_ANNOTATION} names {}, which the registry has, so a loss would go \
                 unnoticed; remove the annotation once a backup has recorded it, and no Schema shows VersionMissing",
                findings.exempt_in_use.describe()
            );
            (Truth::Unknown, Reason::IdsExempt, message)
        }
        None => (Truth::True, Reason::IdsIntact, id_messages::intact(registry, &report.deleted)),
    })
}

fn with_annotation_note(registry: &SchemaRegistry, message: &str) -> String {
    let Annotations { deleted_ids, error, .. } = Annotations::of(registry);
    let message = match error {
        Some(error) => {
            format!(
                "the annotation {DELETED_IDS_ANNOTATION} is ignored: {}; {message}",
                one_line(&error.to_string(), 300)
            )
        }
        None if deleted_ids.is_empty() || message.contains(DELETED_IDS_ANNOTATION) => message.to_owned(),
        None => format!("{message}; the annotation {DELETED_IDS_ANNOTATION} exempts {}", deleted_ids.describe()),
    };
    one_line(&message, MAX_MESSAGE)
}
