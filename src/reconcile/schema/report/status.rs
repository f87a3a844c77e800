//! Builds the status of a `Schema` from the observation and the plan. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::compatibility::{MAX_VIOLATIONS, compatibility};
use super::{advice, consumers, messages, policies, verdicts};
use crate::api::{
    BrokenDependent, CompatibilityStatus, ConsumersStatus, DriftPolicy, EarlierSchema, EarlierVersion, LastApplied,
    Management, OverrideStatus, Reason, Schema, SchemaStatus, condition, find_condition,
};
use crate::findings::Warning;
use crate::findings::render;
use crate::findings::sentence;
use crate::reconcile::common::deadline;
use crate::reconcile::schema::observed::{Provenance, SubjectSnapshot};
use crate::reconcile::schema::plan::earlier_version::{LevelResult, level_result};
use crate::reconcile::schema::{Applied, Blocked, InSync, Observed, Plan, Refused, RegistryView, Wait};
use crate::reconcile::settings::describe_planned;
use crate::reconcile::{ConditionStatus, Progress, Verdict, conditions, frozen, has_reason, one_line};
use crate::schema::{Fingerprint, SchemaId, Version};

/// The CRD's limit for `status.plan`.
const MAX_PLAN: usize = 1024;

/// The status to write, or None to keep the current one.
pub fn status(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Option<SchemaStatus> {
    let unanswered_writes = observed.provenance.unanswered_writes.clone();
    let has_new_write = unanswered_writes.iter().any(|write| !before.unanswered_writes.contains(write));
    let next = match status_of_plan(observed, plan, before) {
        // The entry of an answered write can go with the next result.
        None if has_new_write => before.clone(),
        Some(next) if !has_new_write && awaits_gone_id(observed, plan) => return Some(next),
        next => next?,
    };
    Some(SchemaStatus { unanswered_writes, ..next })
}

/// Whether status keeps all its records, because an id that is gone may return.
fn awaits_gone_id(observed: &Observed, plan: &Plan) -> bool {
    matches!(plan, Plan::Wait(Wait::Confirmation | Wait::Readback)) && observed.provenance.has_unconfirmed_gone_id()
}

fn status_of_plan(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Option<SchemaStatus> {
    match (plan, &observed.registry) {
        (Plan::Keep | Plan::Wait(Wait::Grace { .. }), _) => None,
        // A registry resource that has only just gone missing may be part of a namespace deletion or of the same apply.
        (Plan::Wait(_), RegistryView::NotFound { missed_for })
            if *missed_for < observed.timings.missing_registry_grace =>
        {
            None
        }
        (Plan::Wait(Wait::RegistryAway(failure)), _)
            if observed.provenance.has_standing_verdict
                && observed.unread_write.is_none()
                && !failure.affects_converged() =>
        {
            None
        }
        // The stored message may name a deleted version, which a new process does not know of.
        _ if observed.provenance.is_use_unknown
            && observed.is_stalled_for(verdict(observed, plan).reason)
            && before.config_map_version == observed.inputs.config_map_version =>
        {
            None
        }
        (Plan::Wait(Wait::NewText | Wait::FollowedEdit { .. }), _) => Some(progressing(observed, plan, before)),
        _ if awaits_gone_id(observed, plan) => {
            observed.provenance.stalled_for.is_none().then(|| progressing(observed, plan, before))
        }
        (Plan::Paused, _) => Some(paused(observed, before)),
        _ => Some(consumers::within_limit(new_status(observed, plan, before))),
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

/// Keeps the status and its generation, and sets Ready to Progressing.
fn progressing(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> SchemaStatus {
    let mut status = before.clone();
    status.conditions = frozen(&verdict(observed, plan), &before.conditions, before.observed_generation, &observed.now);
    // Without Ready, the consumers that the last change broke would count as holding one.
    if is_ready(before)
        && let Some(consumers) = &mut status.consumers
    {
        *consumers = ConsumersStatus { count: consumers.count, ..ConsumersStatus::default() };
    }
    status
}

/// The versions and the text that a new status describes.
struct Described {
    applied: Option<Applied>,
    last_applied: Option<LastApplied>,
    is_same_applied: bool,
    is_spec_applied: bool,
    candidate: Option<String>,
    latest_version: Option<i64>,
    id: Option<i64>,
    /// Whether the results in the previous status still apply.
    is_same_change: bool,
}

fn described(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Described {
    let applied = last_applied(observed, plan);
    let last_applied = applied.as_ref().map(|applied| applied_status(applied, &observed.provenance));
    let is_same_applied = records_version(before, last_applied.as_ref());
    let fingerprint = observed.spec.fingerprint.as_ref().ok();
    let is_spec_applied = fingerprint == applied.as_ref().map(|applied| &applied.fingerprint);
    let candidate = if is_spec_applied { None } else { fingerprint.map(|fingerprint| fingerprint.as_str().to_owned()) };
    let (latest_version, id) = match confirmed_reading(observed, plan) {
        Some(reading) if !reading.lags => {
            observed.latest().map(|latest| (latest.version.number(), latest.id.0)).unzip()
        }
        // Later reads are compared with this version, so it must be the newest that any node has shown.
        Some(_) => {
            let own = last_applied.as_ref().map(|applied| (applied.version, applied.id));
            before.latest_version.zip(before.id).max(own).unzip()
        }
        None => (before.latest_version, before.id),
    };

    // Earlier results stay valid while the schema and the versions are unchanged.
    let is_same_change = candidate == before.candidate
        // An unparsable edit has no candidate either, and must not pass for the applied schema.
        && (fingerprint.is_some() || before.last_applied.is_none())
        && is_same_applied
        && (is_spec_applied || before.latest_version == latest_version);
    Described { applied, last_applied, is_same_applied, is_spec_applied, candidate, latest_version, id, is_same_change }
}

/// What `status.advice` lists, if [`status`] gives one.
pub fn warnings(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Vec<Warning> {
    if matches!(plan, Plan::Paused | Plan::Wait(Wait::NewText | Wait::FollowedEdit { .. })) {
        return Warning::recorded(&before.advice).collect();
    }
    advice::advice(observed, plan, before, described(observed, plan, before).is_same_change.then_some(before))
}

fn new_status(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> SchemaStatus {
    let Described {
        applied,
        last_applied,
        is_same_applied,
        is_spec_applied,
        candidate,
        latest_version,
        id,
        is_same_change,
    } = described(observed, plan, before);
    let previous = if is_same_change { Some(before) } else { None };

    let compatibility = compatibility(observed, plan, before.compatibility.as_ref(), is_same_change);
    let verdict = verdict_at_current_level(observed, plan, compatibility.as_ref());
    let (broken_dependents, broken_dependent_count) = broken_dependents(observed, previous);
    let conditions = conditions(&verdict, &before.conditions, observed.generation, &observed.now);
    let (earlier_version, earlier_schema) = earlier_version(observed, plan, before);
    let has_version = applied.is_some() || earlier_version.is_some();
    SchemaStatus {
        observed_generation: Some(observed.generation),
        references: match &observed.inputs.resolved {
            Some(resolved) if is_spec_applied => resolved.clone(),
            _ => before.references.clone(),
        },
        broken_dependents,
        broken_dependent_count,
        consumers: consumers::summary(observed, plan, before, previous),
        observed_uid: observed_uid(observed, plan),
        registry_epoch: registry_epoch(observed, plan, before, last_applied.as_ref(), earlier_version),
        inherited_settings: inherited_settings(observed, plan, before),
        applied_settings: match observed.settings.levels.applied {
            // The level of a subject that is not adopted is another client's.
            Some(settings) if has_version || matches!(plan, Plan::RecordLevel(_)) => settings.for_status(),
            _ => before.applied_settings,
        },
        unanswered_writes: observed.provenance.unanswered_writes.clone(),
        declared_entries: if is_spec_applied {
            declared_entries(observed, applied.as_ref())
        } else {
            before.declared_entries.clone()
        },
        config_map_version: observed.inputs.config_map_version.clone(),
        subject: observed.spec.subject.as_ref().ok().map(ToString::to_string),
        latest_version,
        lookup_version: match &observed.settings.findability {
            Some(found) => found.older_version.map(Version::number),
            None if is_same_applied => before.lookup_version,
            None => None,
        },
        id,
        own_id: match plan {
            Plan::InSync(InSync::EarlierVersion) => earlier_version.map(|earlier| earlier.id),
            _ => applied.as_ref().filter(|_| is_spec_applied).map(|applied| applied.id.0),
        },
        last_override: override_record(observed, plan, applied.as_ref()),
        last_applied,
        earlier_version,
        earlier_schema,
        missing_versions: match &observed.provenance.recorded_ids {
            Some(ids) => ids.missing_versions.clone(),
            None => before.missing_versions.clone(),
        },
        candidate,
        compatibility,
        plan: match plan {
            Plan::PlannedLevel(level) => Some(describe_planned(*level, observed.settings.levels.change, "")),
            Plan::Planned(step) => Some(one_line(&messages::planned(observed, *step), MAX_PLAN)),
            _ => None,
        },
        owned_elsewhere: observed.claim.is_owned_elsewhere(),
        violated_rules: policies::violated_rules(observed),
        reverts: observed.reverts.clone(),
        advice: advice::advice(observed, plan, before, previous).iter().map(render::advice).collect(),
        conditions: match observed.deadline {
            Some(deadline) => deadline.record(conditions),
            None => conditions,
        },
    }
}

/// The accepted earlier version and its schema. They stay while a later edit is not registered.
fn earlier_version(
    observed: &Observed,
    plan: &Plan,
    before: &SchemaStatus,
) -> (Option<EarlierVersion>, Option<Box<EarlierSchema>>) {
    match (plan, observed.reading()) {
        (Plan::InSync(InSync::EarlierVersion), Some(reading)) => {
            (reading.earlier_match.map(|found| found.version), reading.earlier_schema.clone())
        }
        (Plan::InSync(_), _) => (None, None),
        _ if observed.latest().is_some_and(|latest| latest.is_spec()) => (None, None),
        _ => {
            let accepted = observed.provenance.accepted_earlier;
            (accepted, accepted.and(before.earlier_schema.clone()))
        }
    }
}

/// Returns what was read from the registry, unless the plan waits for another read to confirm it.
fn confirmed_reading<'a>(observed: &'a Observed, plan: &Plan) -> Option<&'a SubjectSnapshot> {
    if *plan == Plan::Wait(Wait::Confirmation) { None } else { observed.reading() }
}

/// Like [`verdict`], but Compatible is False for a registered schema that violates the level now in force.
fn verdict_at_current_level(observed: &Observed, plan: &Plan, compatibility: Option<&CompatibilityStatus>) -> Verdict {
    let mut verdict = verdict(observed, plan);
    if matches!(plan, Plan::InSync(why) if *why != InSync::EarlierVersion)
        && let Some(CompatibilityStatus { compatible: Some(false), level: Some(level), .. }) = compatibility
    {
        let message = sentence!("this schema is registered, but violates {level}, which applies to the next version");
        verdict.compatible = Some((ConditionStatus::False, Reason::Incompatible, message));
    }
    verdict
}

/// Returns the broken dependents to list, and their total number.
fn broken_dependents(observed: &Observed, previous: Option<&SchemaStatus>) -> (Vec<BrokenDependent>, Option<i64>) {
    match (&observed.inputs.broken_dependents, previous) {
        (Some(all), _) => (all.iter().take(MAX_VIOLATIONS).cloned().collect(), nonzero_count(all.len())),
        (None, Some(previous)) => (previous.broken_dependents.clone(), previous.broken_dependent_count),
        (None, None) => (Vec::new(), None),
    }
}

fn nonzero_count(count: usize) -> Option<i64> {
    i64::try_from(count).ok().filter(|count| *count > 0)
}

fn observed_uid(observed: &Observed, plan: &Plan) -> Option<String> {
    // A status from a backup gets a value that matches no UID, so it stays untrusted until the registry has been read.
    if observed.provenance.is_restored && confirmed_reading(observed, plan).is_none() {
        return Some("restored".to_owned());
    }
    observed.provenance.uid.clone()
}

/// Returns the registry's current epoch once the last applied version was found there, and the recorded one until then.
/// The *epoch* is the value of the annotation with which a user accepts a replaced or wiped registry.
fn registry_epoch(
    observed: &Observed,
    plan: &Plan,
    before: &SchemaStatus,
    last_applied: Option<&LastApplied>,
    earlier_version: Option<EarlierVersion>,
) -> Option<String> {
    let provenance = &observed.provenance;
    let keeps_gone_id = provenance.recorded_ids.as_ref().is_some_and(|ids| {
        (ids.is_applied_id_gone && records_version(before, last_applied))
            || (ids.is_earlier_id_gone && earlier_version == before.earlier_version)
    });
    let is_found = confirmed_reading(observed, plan).is_some_and(|reading| reading.applied_is_there);
    if is_found && !keeps_gone_id { provenance.epoch.clone() } else { before.registry_epoch.clone() }
}

/// Lists the inherited settings that were copied to the subject, because one with its own level inherits nothing.
fn inherited_settings(observed: &Observed, plan: &Plan, before: &SchemaStatus) -> Option<Vec<String>> {
    let levels = &observed.settings.levels;
    let is_read = confirmed_reading(observed, plan).is_some()
        || (observed.settings.level_alone.is_some() && levels.applied.is_some());
    if !is_read || observed.level_read().is_none_or(|read| read.management != Management::Full) {
        return before.inherited_settings.clone();
    }
    let Some(inheritance) = &levels.inheritance else {
        // A removed level may yet be reset, and its copies with it.
        return levels.applied?.for_status().and(before.inherited_settings.clone());
    };
    // For a subject without a config, the copies are only planned until the request that sets its level is sent.
    let is_sent = matches!(plan, Plan::Wait(Wait::Level(_)));
    if inheritance.is_first && !is_sent { None } else { inheritance.copies.clone() }
}

/// Returns the record of the data contract that the applied spec declares.
fn declared_entries(observed: &Observed, applied: Option<&Applied>) -> Option<String> {
    let was_rewritten =
        applied.is_some_and(|applied| applied.stored.as_ref().is_some_and(|stored| *stored != applied.fingerprint));
    match &observed.contract.declared {
        // Record "no entries" explicitly. Normally the stored text's fingerprint shows that, but not if it was
        // rewritten.
        None if was_rewritten => Some(String::new()),
        declared => declared.clone(),
    }
}

/// The latest version if it is the spec, and otherwise the previous record.
fn last_applied(observed: &Observed, plan: &Plan) -> Option<Applied> {
    let is_confirmed = !matches!(plan, Plan::Wait(Wait::Confirmation | Wait::Readback));
    match (observed.latest(), &observed.spec.fingerprint) {
        (Some(latest), Ok(fingerprint)) if is_confirmed && latest.is_spec() => {
            Some(latest.applied(fingerprint.clone()))
        }
        // A resource that was created at an earlier version only compares its edits with that one. As a record, it
        // would let `driftPolicy: Revert` move the subject backwards.
        _ if !matches!(plan, Plan::InSync(_)) && observed.has_only_earlier_version() => None,
        _ => observed.last_applied.clone(),
    }
}

/// Builds `status.lastOverride`. Adds the version once it is registered, and drops an override withdrawn before that.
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
    // The original level is back, so there is nothing left to restore.
    if observed.settings.restoring.is_none() {
        record.restore_level = None;
        record.inherited = None;
    }
    if record.version.is_none()
        && let Some(applied) = applied
        && is_override_for(&record, applied, observed)
    {
        record.version = Some(applied.version.number());
    }

    let is_used = record.version.is_some() || record.restore_level.is_some();
    let is_still_requested = observed.settings.requested_override.as_ref() == Some(&record.request);
    if is_used || is_still_requested { Some(record) } else { None }
}

/// Whether an override names the applied version.
fn is_override_for(record: &OverrideStatus, applied: &Applied, observed: &Observed) -> bool {
    let is_spec = observed.spec.fingerprint.as_ref() == Ok(&applied.fingerprint);
    applied.fingerprint.as_str() == record.request.fingerprint
        || (is_spec && observed.is_override_of_spec(&record.request))
}

/// Adds the blocking consumers that the override bypasses, if consumers were checked.
fn with_consumers(record: OverrideStatus, observed: &Observed) -> OverrideStatus {
    if observed.consumers.verdicts.is_none() {
        return record;
    }
    let bypassed = observed.consumers.blocking();
    OverrideStatus {
        consumers: bypassed.clone().take(MAX_VIOLATIONS).map(|affected| affected.consumer.key.qualified()).collect(),
        consumer_count: nonzero_count(bypassed.count()),
        ..record
    }
}

/// Builds `status.lastApplied`. A fingerprint that an earlier release recorded for the same spec is kept.
fn applied_status(applied: &Applied, provenance: &Provenance) -> LastApplied {
    let mut fingerprint = &applied.fingerprint;
    let mut stored = applied.stored.as_ref();
    if let Some((current, former)) = &provenance.former.kept
        && *current == applied.fingerprint
    {
        fingerprint = former;
        stored = stored.or(Some(current));
    }
    LastApplied {
        fingerprint: fingerprint.as_str().to_owned(),
        version: applied.version.number(),
        id: applied.id.0,
        stored: stored.map(|stored| stored.as_str().to_owned()),
    }
}

/// Whether a status already records the observed last applied version.
pub fn has_applied(status: &SchemaStatus, observed: &Observed) -> bool {
    let applied = observed.last_applied.as_ref().map(|applied| applied_status(applied, &observed.provenance));
    records_version(status, applied.as_ref())
}

/// Adding the registry's spelling to a record is no change.
fn records_version(status: &SchemaStatus, applied: Option<&LastApplied>) -> bool {
    match (&status.last_applied, applied) {
        (Some(recorded), Some(applied)) => recorded.is_same_version(applied),
        (recorded, applied) => recorded.is_none() && applied.is_none(),
    }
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
        || deadline::is_waiting(&status.conditions)
}

/// Maps a plan to the content of the conditions.
pub fn verdict(observed: &Observed, plan: &Plan) -> Verdict {
    let (ready, progress, reason) = match plan {
        Plan::Keep | Plan::Paused => (ConditionStatus::Unknown, Progress::Settled, Reason::Paused),
        Plan::InSync(InSync::Superseded | InSync::JavaVariant) => {
            (ConditionStatus::True, Progress::Settled, Reason::Superseded)
        }
        Plan::InSync(InSync::Drifted(_)) => (ConditionStatus::True, Progress::Settled, Reason::Drifted),
        Plan::InSync(InSync::EarlierVersion) => (ConditionStatus::True, Progress::Settled, Reason::EarlierVersion),
        Plan::InSync(_) => (ConditionStatus::True, Progress::Settled, Reason::InSync),
        Plan::RecordOverride
        | Plan::RecordConsumers
        | Plan::Override(_)
        | Plan::Act(_)
        | Plan::RecordLevel(_)
        | Plan::SetLevel(_)
        | Plan::Normalize => (ConditionStatus::False, Progress::Reconciling, Reason::Progressing),
        Plan::PlannedLevel(_) | Plan::Planned(_) => (ConditionStatus::False, Progress::Settled, Reason::Planned),
        Plan::Wait(wait) => (ConditionStatus::False, Progress::Reconciling, wait_reason(wait)),
        Plan::Refused(refused) => (ConditionStatus::False, Progress::Stalled, refused_reason(refused)),
        Plan::Blocked(blocked) => (ConditionStatus::False, Progress::Stalled, blocked.reason()),
    };
    let (compatible, compatible_reason) = match plan {
        Plan::InSync(InSync::EarlierVersion) => match level_result(observed) {
            LevelResult::Passes => (ConditionStatus::True, reason),
            LevelResult::Rejects(rejection) => (ConditionStatus::False, refused_reason(&rejection)),
            LevelResult::Unknown => (ConditionStatus::Unknown, reason),
        },
        Plan::InSync(_) | Plan::Blocked(Blocked::RulesDropped) => (ConditionStatus::True, reason),
        Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine | Refused::LosesData) => {
            (ConditionStatus::False, reason)
        }
        _ => (ConditionStatus::Unknown, reason),
    };
    let drifted = match plan {
        Plan::InSync(InSync::EarlierVersion) => {
            (observed.has_external_version() || observed.has_version_since_adoption())
                && observed.spec.drift_policy != DriftPolicy::Ignore
        }
        _ => matches!(plan, Plan::Blocked(Blocked::Drifted { .. }) | Plan::InSync(InSync::Drifted(_))),
    };
    let verdict = Verdict {
        ready,
        progress,
        reason,
        message: messages::message(observed, plan),
        compatible: Some((compatible, compatible_reason, verdicts::compatible(observed, plan))),
        drifted,
    };
    match (plan, observed.deadline) {
        (Plan::Wait(wait), Some(deadline)) if !ends_by_itself(observed, wait) => {
            deadline.apply(verdict, observed.consumers.min_ready(), &observed.now)
        }
        _ => verdict,
    }
}

/// Whether a wait has a shorter limit of its own, or ends with another resource's deadline.
fn ends_by_itself(observed: &Observed, wait: &Wait) -> bool {
    match wait {
        Wait::Readback => !observed.reading().is_some_and(|reading| reading.lags),
        Wait::Confirmation | Wait::Grace { .. } | Wait::NewText | Wait::FollowedEdit { .. } => true,
        _ => false,
    }
}

fn wait_reason(wait: &Wait) -> Reason {
    match wait {
        Wait::RegistryNotFound => Reason::RegistryNotFound,
        Wait::RegistryAway(failure) | Wait::Level(failure) => failure.reason,
        Wait::Input(error) => error.reason(),
        Wait::Confirmation | Wait::Readback | Wait::Unanswered => Reason::AwaitingReadback,
        Wait::Replication => Reason::AwaitingReplication,
        Wait::Config => Reason::WaitingForConfig,
        Wait::Consumers => Reason::WaitingForConsumers,
        Wait::Grace { .. } | Wait::NewText | Wait::FollowedEdit { .. } => Reason::Progressing,
        Wait::RegistryFailed { .. } => Reason::RegistryError,
    }
}

fn refused_reason(refused: &Refused) -> Reason {
    match refused {
        Refused::Incompatible { .. } => Reason::Incompatible,
        Refused::ByEngine => Reason::RefusedByEngine,
        Refused::LosesData => Reason::LosesData,
        Refused::Subject(_) => Reason::InvalidSubject,
        Refused::Text(_)
        | Refused::Unusable(_)
        | Refused::Undefined(_)
        | Refused::TypeClash(_)
        | Refused::Invalid(_)
        | Refused::NotTaken(_) => Reason::InvalidSchema,
    }
}

/// Whether the Schema is Ready at its current generation.
pub fn is_converged(schema: &Schema) -> bool {
    let Some(status) = &schema.status else { return false };
    status.observed_generation == schema.metadata.generation && is_ready(status)
}
