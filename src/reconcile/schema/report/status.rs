//! Builds the status of a `Schema` from the observation and the plan. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::compatibility::{MAX_VIOLATIONS, compatibility};
use super::{advice, consumers, messages, verdicts};
use crate::api::{
    CompatibilityStatus, LastApplied, Management, OverrideStatus, Reason, Schema, SchemaStatus, condition,
    find_condition,
};
use crate::reconcile::schema::observed::Provenance;
use crate::reconcile::schema::{Applied, Blocked, InSync, Observed, Plan, Refused, RegistryView, Wait};
use crate::reconcile::{Progress, Truth, Verdict, conditions, frozen, has_reason, one_line};
use crate::schema::{Fingerprint, SchemaId, Version};

/// The CRD's limit for `status.plan`.
const MAX_PLAN: usize = 1024;

/// The status to write, or None to keep the current one.
pub fn status(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Option<SchemaStatus> {
    match (plan, &observed.registry) {
        (Plan::Keep | Plan::Wait(Wait::Grace { .. }), _) => None,
        // A registry resource that has only just gone missing may be part of a namespace deletion or of the same apply.
        (Plan::Wait(_), RegistryView::NotFound { missed_for })
            if *missed_for < observed.timings.missing_registry_grace =>
        {
            None
        }
        (Plan::Paused, _) => Some(paused(observed, before)),
        _ => Some(consumers::within_limit(reported(observed, plan, before))),
    }
}

/// Keeps the status and its generation, and sets Ready to Paused.
fn paused(observed: &Observed, before: &SchemaStatus) -> SchemaStatus {
    let verdict = Verdict { compatible: None, ..verdict(observed, &Plan::Paused) };
    let mut all = frozen(&verdict, &before.conditions, before.observed_generation, &observed.now);
    let kept = |condition: &&Condition| [condition::COMPATIBLE, condition::DRIFTED].contains(&condition.type_.as_str());
    all.extend(before.conditions.iter().filter(kept).cloned());
    SchemaStatus { conditions: all, ..before.clone() }
}

fn reported(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> SchemaStatus {
    let last_applied = last_applied(observed, plan);
    let fingerprint = observed.spec.fingerprint.as_ref().ok();
    let is_applied = fingerprint == last_applied.as_ref().map(|applied| &applied.fingerprint);
    let is_confirmed = *plan != Plan::Wait(Wait::Confirmation);
    let reading = observed.reading().filter(|_| is_confirmed);
    let latest = observed.latest().map(|latest| (latest.version.number(), latest.id.0));
    let (latest_version, id) = if reading.is_some() { latest.unzip() } else { (before.latest_version, before.id) };
    let provenance = &observed.provenance;
    let last_applied_status = last_applied.as_ref().map(|applied| applied_status(applied, provenance));
    // Earlier results stay valid while the schema and the versions are unchanged.
    let candidate = fingerprint.filter(|_| !is_applied).map(|fingerprint| fingerprint.as_str().to_owned());
    let is_reported = candidate == before.candidate
        && (fingerprint.is_some() || before.last_applied.is_none())
        && before.last_applied == last_applied_status
        && (is_applied || before.latest_version == latest_version);
    let previous = is_reported.then_some(before);
    let compatibility = compatibility(observed, plan, before.compatibility.as_ref(), is_reported);
    let mut verdict = verdict(observed, plan);
    if let (Plan::InSync(_), Some(CompatibilityStatus { compatible: Some(false), level: Some(level), .. })) =
        (plan, &compatibility)
    {
        let message = format!("this schema is registered, but violates {level}, which applies to the next version");
        verdict.compatible = Some((Truth::False, Reason::Incompatible, message));
    }
    let (broken_dependents, broken_dependent_count) = match &observed.inputs.broken_dependents {
        Some(all) => {
            (all.iter().take(MAX_VIOLATIONS).cloned().collect(), all.len().try_into().ok().filter(|it| *it > 0))
        }
        None => previous.map(|it| (it.broken_dependents.clone(), it.broken_dependent_count)).unwrap_or_default(),
    };
    let is_sent = matches!(plan, Plan::Wait(Wait::Level(_)));
    let inheritance = observed.settings.levels.inheritance.as_ref().filter(|it| !it.is_first || is_sent);
    // If the registry rewrote the text, the fingerprint cannot later prove that the spec had no contract. Record an
    // empty value instead.
    let is_respelled = last_applied.as_ref().is_some_and(|it| it.stored.is_some());
    let declared = observed.contract.declared.clone().or(is_respelled.then(String::new));
    let is_unchecked = provenance.is_restored && reading.is_none();
    let recorded_ids = provenance.recorded_ids.as_ref();
    let keeps_gone_id =
        recorded_ids.is_some_and(|ids| ids.is_applied_id_gone) && last_applied_status == before.last_applied;
    let is_found = reading.is_some_and(|it| it.applied_is_there) && !keeps_gone_id;
    SchemaStatus {
        observed_generation: Some(observed.generation),
        references: observed.inputs.resolved.as_ref().filter(|_| is_applied).unwrap_or(&before.references).clone(),
        broken_dependents,
        broken_dependent_count,
        consumers: consumers::summary(observed, plan, before, previous),
        // A restored status stays marked until it has been checked against the registry.
        observed_uid: if is_unchecked { Some("restored".to_owned()) } else { provenance.uid.clone() },
        registry_epoch: if is_found { &provenance.epoch } else { &before.registry_epoch }.clone(),
        inherited_settings: match reading.filter(|it| it.management == Management::Full) {
            Some(_) => inheritance.and_then(|it| it.copies.clone()),
            None => before.inherited_settings.clone(),
        },
        declared_entries: if is_applied { declared } else { before.declared_entries.clone() },
        config_map_version: observed.inputs.config_map_version.clone(),
        subject: observed.spec.subject.as_ref().ok().map(ToString::to_string),
        latest_version,
        lookup_version: match &observed.settings.findability {
            Some(found) => found.older_version.map(Version::number),
            None => before.lookup_version.filter(|_| before.last_applied == last_applied_status),
        },
        id,
        last_override: override_record(observed, plan, last_applied.as_ref()),
        last_applied: last_applied_status,
        missing_versions: recorded_ids.map_or(&before.missing_versions, |ids| &ids.missing_versions).clone(),
        candidate,
        compatibility,
        plan: match plan {
            Plan::PlannedLevel(level) => Some(format!("would set the level to {level}")),
            Plan::Planned(step) => Some(one_line(&messages::planned(observed, *step), MAX_PLAN)),
            _ => None,
        },
        reverts: observed.reverts.clone(),
        advice: advice::advice(observed, plan, before, previous),
        conditions: conditions(&verdict, &before.conditions, observed.generation, &observed.now),
    }
}

/// The latest version if it is the spec, and otherwise the previous record.
fn last_applied(observed: &Observed, plan: &Plan) -> Option<Applied> {
    let is_confirmed = !matches!(plan, Plan::Wait(Wait::Confirmation | Wait::Readback));
    let latest = observed.latest().filter(|it| is_confirmed && it.is_spec());
    match (latest, &observed.spec.fingerprint) {
        (Some(latest), Ok(fingerprint)) => Some(latest.applied(fingerprint.clone())),
        _ => observed.last_applied.clone(),
    }
}

/// Adds the version once it is registered, and drops an override that was withdrawn before that.
fn override_record(observed: &Observed, plan: &Plan, applied: Option<&Applied>) -> Option<OverrideStatus> {
    match plan {
        Plan::RecordOverride | Plan::Override(_) => {
            return Some(with_consumers(observed.override_journal()?, observed));
        }
        Plan::RecordConsumers => {
            let request = observed.settings.requested_override.clone()?;
            return Some(with_consumers(OverrideStatus { request, ..OverrideStatus::default() }, observed));
        }
        _ => {}
    }
    let mut record = observed.settings.override_record.clone()?;
    if record.version.is_none() && observed.is_override_of_spec(&record.request) {
        record = with_consumers(record, observed);
    }
    if observed.settings.restoring.is_none() {
        (record.restore_level, record.inherited) = (None, None);
    }
    let is_requested = |applied: &&Applied| {
        let is_spec = observed.spec.fingerprint.as_ref() == Ok(&applied.fingerprint);
        applied.fingerprint.as_str() == record.request.fingerprint
            || (is_spec && observed.is_override_of_spec(&record.request))
    };
    record.version = record.version.or(applied.filter(is_requested).map(|applied| applied.version.number()));
    Some(record).filter(|it| {
        it.version.is_some()
            || it.restore_level.is_some()
            || observed.settings.requested_override.as_ref() == Some(&it.request)
    })
}

/// Adds the blocking consumers that the override bypasses, if consumers were checked.
fn with_consumers(record: OverrideStatus, observed: &Observed) -> OverrideStatus {
    let passed = observed.consumers.blocking();
    match observed.consumers.verdicts {
        Some(_) => OverrideStatus {
            consumers: passed.clone().take(MAX_VIOLATIONS).map(|it| it.consumer.key.qualified()).collect(),
            consumer_count: i64::try_from(passed.count()).ok().filter(|it| *it > 0),
            ..record
        },
        None => record,
    }
}

fn applied_status(applied: &Applied, provenance: &Provenance) -> LastApplied {
    let kept = provenance.former.kept.as_ref().filter(|(current, _)| *current == applied.fingerprint);
    let stored = applied.stored.as_ref().or(kept.map(|(current, _)| current));
    LastApplied {
        fingerprint: kept.map_or(&applied.fingerprint, |(_, former)| former).as_str().to_owned(),
        version: applied.version.number(),
        id: applied.id.0,
        stored: stored.map(|stored| stored.as_str().to_owned()),
    }
}

/// Whether a status already records the observed last applied version.
pub fn has_applied(status: &SchemaStatus, observed: &Observed) -> bool {
    status.last_applied == observed.last_applied.as_ref().map(|applied| applied_status(applied, &observed.provenance))
}

/// Parses `status.lastApplied`.
pub fn applied_from(status: &SchemaStatus) -> Option<Applied> {
    let applied = status.last_applied.as_ref()?;
    Some(Applied {
        fingerprint: Fingerprint::from_status(&applied.fingerprint),
        version: Version::new(applied.version)?,
        id: SchemaId(applied.id),
        stored: applied.stored.as_deref().map(Fingerprint::from_status),
    })
}

/// Whether Ready is True.
pub fn is_ready(status: &SchemaStatus) -> bool {
    find_condition(&status.conditions, condition::READY).is_some_and(|ready| ready.status == "True")
}

/// Reasons that must not stay in status once the registry is unavailable.
const TRANSIENT: [Reason; 14] = [
    Reason::WaitingForBackups,
    Reason::AccessDenied,
    Reason::RegistryIdentityChanged,
    Reason::InvalidCredentials,
    Reason::ConfigMapNotFound,
    Reason::ReferenceNotFound,
    Reason::ReferenceCycle,
    Reason::Paused,
    Reason::RegistryNotFound,
    Reason::RegistryUnavailable,
    Reason::RegistryUnauthorized,
    Reason::RegistryError,
    Reason::InvalidUrl,
    Reason::InvalidSubject,
];

/// Whether the status is transient, and so must be replaced even during an outage.
pub fn is_unsettled(status: &SchemaStatus) -> bool {
    TRANSIENT.into_iter().any(|reason| has_reason(&status.conditions, reason))
        || find_condition(&status.conditions, condition::RECONCILING).is_some()
}

/// Maps a plan to the content of the conditions.
pub fn verdict(observed: &Observed, plan: &Plan) -> Verdict {
    let (ready, progress, reason) = match plan {
        Plan::Keep | Plan::Paused => (Truth::Unknown, Progress::Settled, Reason::Paused),
        Plan::InSync(InSync::Superseded) => (Truth::True, Progress::Settled, Reason::Superseded),
        Plan::InSync(_) => (Truth::True, Progress::Settled, Reason::InSync),
        Plan::RecordOverride
        | Plan::RecordConsumers
        | Plan::Override(_)
        | Plan::Act(_)
        | Plan::SetLevel(_)
        | Plan::Normalize => (Truth::False, Progress::Reconciling, Reason::Progressing),
        Plan::PlannedLevel(_) | Plan::Planned(_) => (Truth::False, Progress::Settled, Reason::Planned),
        Plan::Wait(wait) => (Truth::False, Progress::Reconciling, wait_reason(wait)),
        Plan::Refused(refused) => (Truth::False, Progress::Stalled, refused_reason(refused)),
        Plan::Blocked(blocked) => (Truth::False, Progress::Stalled, blocked.reason()),
    };
    let compatible = match plan {
        Plan::InSync(_) => Truth::True,
        Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine) => Truth::False,
        _ => Truth::Unknown,
    };
    Verdict {
        ready,
        progress,
        reason,
        message: messages::message(observed, plan),
        compatible: Some((compatible, reason, verdicts::compatible(observed, plan))),
        drifted: matches!(plan, Plan::Blocked(Blocked::Drifted { .. })),
    }
}

fn wait_reason(wait: &Wait) -> Reason {
    match wait {
        Wait::RegistryNotFound => Reason::RegistryNotFound,
        Wait::RegistryAway(failure) | Wait::Level(failure) => failure.reason,
        Wait::Input(error) => error.reason(),
        Wait::Confirmation | Wait::Readback => Reason::AwaitingReadback,
        Wait::Replication => Reason::AwaitingReplication,
        Wait::Config => Reason::WaitingForConfig,
        Wait::Consumers => Reason::WaitingForConsumers,
        Wait::Grace { .. } => Reason::Progressing,
        Wait::RegistryFailed { .. } => Reason::RegistryError,
    }
}

fn refused_reason(refused: &Refused) -> Reason {
    match refused {
        Refused::Incompatible { .. } => Reason::Incompatible,
        Refused::ByEngine => Reason::RefusedByEngine,
        Refused::Subject(_) => Reason::InvalidSubject,
        Refused::Text(_)
        | Refused::Undefined(_)
        | Refused::TypeClash(_)
        | Refused::Invalid(_)
        | Refused::NotTaken(_) => Reason::InvalidSchema,
    }
}

/// Whether the Schema is Ready at its current generation.
pub fn is_converged(schema: &Schema) -> bool {
    schema.status.as_ref().is_some_and(|it| it.observed_generation == schema.metadata.generation && is_ready(it))
}
