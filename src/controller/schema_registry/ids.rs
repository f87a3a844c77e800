//! Reports in a registry resource's status whether the registry still has its schema ids. Pure.
//!
//! The condition `IdsIntact` says whether the registry still serves them. If a loss suspends the connection, as when
//! the registry restarts with an empty topic, a second condition stores the loss as JSON, so that it survives a restart
//! of the operator.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{DELETED_IDS_ANNOTATION, Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::findings::Sentence;
use crate::findings::render;
use crate::ids::danger::ReissueRisk;
use crate::ids::known::Annotations;
use crate::ids::loss::Loss;
use crate::ids::set::IdSet;
use crate::reconcile::common::conditions::ConditionContent;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::connection::suspension::Suspension;
use crate::reconcile::{ConditionStatus, Connection, one_line};

/// Room for three commands, one of which lists ids.
const MAX_MESSAGE: usize = 4096;

/// What a connection knows about its ids.
pub struct IdReport {
    /// False if the ids are not checked, because the registry is disposable or a replica.
    pub is_checked: bool,
    pub suspension: Option<Suspension>,
    /// The result of the last check of the ids. None before the first.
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

/// Adds `IdsIntact` and the record of a loss. Without a connection there is no report, and both stay as they are.
pub fn add(
    next: &mut SchemaRegistryStatus,
    registry: &SchemaRegistry,
    report: Option<IdReport>,
    before: &SchemaRegistryStatus,
    now: &Time,
) {
    let previous = |condition_type| find_condition(&before.conditions, condition_type);
    let Some(report) = report else {
        next.loss.clone_from(&before.loss);
        next.conditions.extend(previous(condition::IDS_INTACT).cloned());
        next.conditions.extend(previous(condition::LOSS_RECORDED).cloned());
        return;
    };
    // The CRD's default is -1, which is not valid in a condition.
    let generation = next.observed_generation.filter(|generation| *generation >= 0);

    let loss = report.suspension.as_ref().and_then(Suspension::loss);
    next.loss = loss.map(Loss::to_status);
    if let Some(loss) = loss {
        add_loss_details(&mut next.conditions, registry, &report, previous(condition::READY));
        let record = serde_json::to_string(loss).unwrap_or_default();
        let content = ConditionContent::new(ConditionStatus::True, Reason::RegistryIdentityChanged, record);
        let earlier = previous(condition::LOSS_RECORDED);
        next.conditions.push(content.into_condition(condition::LOSS_RECORDED, earlier, generation, now));
    }

    if report.is_checked || loss.is_some() {
        next.conditions.push(ids_intact(registry, &report, previous(condition::IDS_INTACT), generation, now));
    }
}

/// Replaces the general message of the conditions that report a loss with one that names the ids.
fn add_loss_details(
    conditions: &mut [Condition],
    registry: &SchemaRegistry,
    report: &IdReport,
    previous_ready: Option<&Condition>,
) {
    let lost = Reason::RegistryIdentityChanged.as_str();
    let details = match (&report.findings, previous_ready) {
        (Some(findings), _) => {
            let message = render::for_resource(&id_messages::loss(registry, findings, report.has_unread_backups));
            with_annotation_note(registry, &message, /* is_named_already */ false)
        }
        // After a restart, the earlier details stand until the first check has ended.
        (None, Some(ready)) if ready.reason == lost => ready.message.clone(),
        (None, _) => return,
    };
    for condition in conditions {
        if condition.reason == lost {
            condition.message.clone_from(&details);
        }
    }
}

fn ids_intact(
    registry: &SchemaRegistry,
    report: &IdReport,
    previous: Option<&Condition>,
    generation: Option<i64>,
    now: &Time,
) -> Condition {
    let content = match (verdict(registry, report), previous) {
        (Some(mut content), _) => {
            content.message =
                with_annotation_note(registry, &content.message, names_annotation(content.reason, report));
            content
        }
        // After a restart, the earlier result stands until the first check has ended.
        (None, Some(earlier)) => return Condition { observed_generation: generation, ..earlier.clone() },
        (None, None) => {
            let message = "the known ids have not been checked yet".to_owned();
            ConditionContent::new(ConditionStatus::Unknown, Reason::Progressing, message)
        }
    };
    content.into_condition(condition::IDS_INTACT, previous, generation, now)
}

/// Decides `IdsIntact`. None before the first check, while the registry loads, and while ids that are gone
/// are unconfirmed.
fn verdict(registry: &SchemaRegistry, report: &IdReport) -> Option<ConditionContent> {
    let findings = report.findings.as_ref()?;
    match report.suspension {
        Some(Suspension::Lost(_)) => {
            let message = id_messages::not_intact(registry, findings);
            Some(ConditionContent::new(ConditionStatus::False, Reason::RegistryIdentityChanged, message))
        }
        Some(Suspension::Loading | Suspension::Suspect { .. }) => None,
        None if findings.unconfirmed_since.is_some() => None,
        None => Some(summarize(registry, findings, report)),
    }
}

/// Reports the most important finding for a connection that is not suspended.
fn summarize(registry: &SchemaRegistry, findings: &Findings, report: &IdReport) -> ConditionContent {
    let unknown = |reason, message: Sentence| ConditionContent::new(ConditionStatus::Unknown, reason, message);
    if findings.danger == ReissueRisk::Unknown {
        return unknown(Reason::RegistryError, id_messages::unreadable(registry, &findings.blocking));
    }
    if !findings.gone().is_empty() {
        return ConditionContent::new(
            ConditionStatus::False,
            Reason::IdsMissing,
            id_messages::missing(registry, findings),
        );
    }
    if report.has_unread_backups {
        return unknown(Reason::WaitingForBackups, "the backups cannot be read; see BackedUp".into());
    }
    if !findings.unreadable.is_empty() {
        let message = format!("this account cannot read {}, so they are not checked", findings.unreadable.describe());
        return unknown(Reason::RegistryError, message.into());
    }
    if !findings.exempt_in_use.is_empty() {
        let message = format!(
            "the annotation {DELETED_IDS_ANNOTATION} names {}, which the registry has, so a loss would go \
             unnoticed; remove the annotation once a backup has recorded it, and no Schema shows VersionMissing",
            findings.exempt_in_use.describe()
        );
        return unknown(Reason::IdsExempt, message.into());
    }
    ConditionContent::new(ConditionStatus::True, Reason::IdsIntact, id_messages::intact(registry, &report.deleted))
}

/// The note of the event for ids that have gone missing.
pub fn note_on_missing(registry: &SchemaRegistry, report: &IdReport) -> Option<String> {
    let findings = report.findings.as_ref().filter(|findings| !findings.gone().is_empty())?;
    let message = render::for_resource(&id_messages::missing_without_last_resort(registry, findings));
    Some(with_annotation_note(registry, &message, names_annotation(Reason::IdsMissing, report)))
}

/// Whether the message for this reason is about the deleted-ids annotation, or has a command that sets it.
fn names_annotation(reason: Reason, report: &IdReport) -> bool {
    report.findings.as_ref().is_some_and(|findings| match reason {
        Reason::IdsMissing | Reason::IdsExempt => true,
        Reason::RegistryIdentityChanged => !findings.blocking.is_empty(),
        Reason::RegistryError => findings.danger == ReissueRisk::Unknown,
        _ => false,
    })
}

/// Adds to a message which ids the deleted-ids annotation exempts, or why it is ignored.
fn with_annotation_note(registry: &SchemaRegistry, message: &str, is_named_already: bool) -> String {
    let Annotations { deleted_ids, error, .. } = Annotations::of(registry);
    let message = match error {
        Some(error) => {
            format!(
                "the annotation {DELETED_IDS_ANNOTATION} is ignored: {}; {message}",
                one_line(&error.to_string(), 300)
            )
        }
        None if deleted_ids.is_empty() || is_named_already => message.to_owned(),
        None => format!("{message}; the annotation {DELETED_IDS_ANNOTATION} exempts {}", deleted_ids.describe()),
    };
    one_line(&message, MAX_MESSAGE)
}
