//! Decides what to do about one `Schema`.
//!
//! A total function of [`Observed`], without IO or clock. A rule returns None if it does not apply, and the first one
//! that applies wins. [`RULES`] compare the spec with the subject. If a version has to be registered, [`CHANGE_RULES`]
//! look for an obstacle. If the subject is in sync, [`SETTINGS_RULES`] look for a setting to write.
//!
//! "The spec" is the schema that the resource declares. The *last applied* version is the one that the resource last
//! registered or adopted. A *reading* is the subject as this reconcile read it from the registry. The *engine* is the
//! operator's own compatibility checker. An *override* (`spec.override`) permits one breaking change, if necessary by
//! lowering the level to NONE for one request. A consumer (a SchemaConsumer resource) *holds* a change that is not
//! registered because it may break that consumer.
//!
//! "The same apply" is one `kubectl apply` or GitOps sync, whose resources arrive in any order. So some decisions wait
//! for a short *grace period* after an edit.

use super::adoption::{check_additive, rejected_by};
use super::decision::RevertHindrance;
use super::observed::{Latest, Sameness, SubjectSnapshot};
use super::{
    Answer, Blocked, Change, ConfigView, EngineAnswer, InSync, Observed, Plan, Refused, RegistryView, Step, Wait,
};
use crate::api::{Adoption, DriftPolicy, Level, LevelVerdicts, Management};
use crate::compat::diff::Changes;
use crate::reconcile::consumer::fault::Gap;
use crate::reconcile::consumer::impact::Affected;
use crate::reconcile::{Claim, FAILURE_TRIES, Failed, RegistryFailure};
use crate::registry::Rejection;
use crate::schema::{SubjectError, Version};

/// The number of reverts in an hour after which the resource is Stalled.
pub const REVERTS_AN_HOUR: usize = 3;

/// Returns the next step or the final result for a Schema.
pub fn plan(observed: &Observed) -> Plan {
    let plan = first_match(RULES, observed).unwrap_or_else(|| plan_change(observed, first_or_next(observed)));
    match plan {
        Plan::InSync(_) => first_match(SETTINGS_RULES, observed).unwrap_or(plan),
        _ => plan,
    }
}

type Rule = fn(&Observed) -> Option<Plan>;
type ChangeRule = fn(&Observed, Change) -> Option<Plan>;

const RULES: &[Rule] = &[
    paused,
    restoring_level,
    subject_conflict,
    registry_missing,
    input_unavailable,
    invalid_text,
    registry_unavailable,
    awaiting_readback,
    went_backwards,
    in_sync,
    replica,
    changed_since_plan,
    version_missing,
    drifted,
    undefined,
    type_clash,
    not_adopted,
    overwrites_foreign,
    rollback,
];

const CHANGE_RULES: &[ChangeRule] = &[
    waiting_for_config,
    violates_policy,
    read_only,
    level_first,
    type_is_fixed,
    times_out,
    failing,
    evaluate_first,
    level_not_held,
    check_if_engine_rejects,
    check_before_consumers,
    held_by_consumers,
    observed_only,
    grace,
    verdict,
    awaits_replacement,
    may_be_tightened,
];

/// Settings are written only for a subject that this resource has adopted.
const SETTINGS_RULES: &[Rule] = &[set_level, normalize];

fn first_match(rules: &[Rule], observed: &Observed) -> Option<Plan> {
    rules.iter().find_map(|rule| rule(observed))
}

/// Returns the first obstacle to a change, or else the step that registers it.
fn plan_change(observed: &Observed, change: Change) -> Plan {
    let plan = CHANGE_RULES.iter().find_map(|rule| rule(observed, change)).unwrap_or(Plan::Act(Step::Register(change)));
    let is_rejected = matches!(plan, Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine));
    if is_rejected {
        return overridden(observed, change).unwrap_or(plan);
    }
    plan
}

/// Delays a rejection until the grace period is over, because the rest of the same apply may remove its cause.
fn after_grace(observed: &Observed, rejection: Plan) -> Plan {
    match observed.grace_left {
        Some(left) => Plan::Wait(Wait::Grace { left }),
        None => rejection,
    }
}

/// `spec.override` names exactly this change.
fn overridden(observed: &Observed, change: Change) -> Option<Plan> {
    let reading = observed.reading()?;
    let applies = reading.level_is_known
        && observed.is_overridden()
        && observed.is_pending()
        && !observed.settings.override_failed
        && !observed.changes_fixed_type();
    if !applies {
        return None;
    }
    Some(match (&observed.settings.override_denied, reading.management) {
        (Some(denied), _) => Plan::Blocked(Blocked::RegistryTrouble(denied.clone())),
        (None, Management::Observe) => Plan::Planned(Step::Register(change)),
        // Status must record the current level before it is lowered, so that it can be restored after a crash.
        (None, Management::Full) if observed.has_override_journal() => Plan::Override(change),
        (None, Management::Full) => Plan::RecordOverride,
    })
}

/// Nothing else happens until the level that an override lowered is known to be restored.
fn restoring_level(observed: &Observed) -> Option<Plan> {
    observed.settings.restoring.clone().map(|failure| Plan::Wait(Wait::Level(failure)))
}

/// A replica is in sync once it has the version, even if newer ones have arrived too.
fn replica(observed: &Observed) -> Option<Plan> {
    if !observed.settings.is_replica {
        return None;
    }
    let has_version = observed.reading()?.spec_at.is_some();
    Some(if has_version { Plan::InSync(InSync::Superseded) } else { Plan::Wait(Wait::Replication) })
}

/// Paused by annotation: nothing is read or written.
fn paused(observed: &Observed) -> Option<Plan> {
    observed.paused_by.is_some().then_some(Plan::Paused)
}

/// Two resources for one subject: the oldest owns it.
fn subject_conflict(observed: &Observed) -> Option<Plan> {
    match &observed.claim {
        Claim::Owner => None,
        Claim::Conflict { owner } => Some(Plan::Blocked(Blocked::Conflict { owner: owner.clone() })),
    }
}

/// The registry resource is missing: wait, then stall.
fn registry_missing(observed: &Observed) -> Option<Plan> {
    match observed.registry {
        RegistryView::NotFound { missed_for } if missed_for < observed.timings.missing_timeout => {
            Some(Plan::Wait(Wait::RegistryNotFound))
        }
        RegistryView::NotFound { .. } => Some(Plan::Blocked(Blocked::RegistryNotFound)),
        _ => None,
    }
}

/// The ConfigMap or a reference is missing or not ready, or a referenced Schema may be about to change.
fn input_unavailable(observed: &Observed) -> Option<Plan> {
    let inputs = &observed.inputs;
    match inputs.error.clone() {
        Some(error) if error.is_stalled(inputs.error_age >= observed.timings.missing_timeout) => {
            Some(Plan::Blocked(Blocked::Input(error)))
        }
        Some(error) => Some(Plan::Wait(Wait::Input(error))),
        None => inputs.settling.map(|left| Plan::Wait(Wait::Grace { left })),
    }
}

/// The subject name or the schema text is invalid.
fn invalid_text(observed: &Observed) -> Option<Plan> {
    let rejection = match (&observed.spec.subject, &observed.spec.fingerprint) {
        (Ok(_), Ok(_)) => return None,
        // An unparsable text leaves a derived subject empty, so the text is the cause.
        (Ok(_) | Err(SubjectError::Empty), Err(error)) => Refused::Text(error.to_string()),
        (Err(error), _) => Refused::Subject(error.to_string()),
    };
    Some(Plan::Refused(rejection))
}

/// The registry is unavailable. A converged resource keeps its status, unless the error is specific to its subject.
fn registry_unavailable(observed: &Observed) -> Option<Plan> {
    let failure = match &observed.registry {
        RegistryView::Read(_) | RegistryView::NotFound { .. } => return None,
        // The registry was not read, so there is nothing new to report.
        RegistryView::NotLooked => return Some(Plan::Keep),
        RegistryView::Away(failure) => failure,
    };
    let is_work_pending = observed.is_pending() || observed.unread_write.is_some() || observed.unsettled_before;
    let must_report = is_work_pending || failure.affects_converged();
    Some(if must_report { unavailable(failure.clone()) } else { Plan::Keep })
}

/// Waits if the failure is transient (`passes`), and stalls otherwise.
fn unavailable(failure: RegistryFailure) -> Plan {
    if failure.passes {
        Plan::Wait(Wait::RegistryAway(failure))
    } else {
        Plan::Blocked(Blocked::RegistryTrouble(failure))
    }
}

/// A write has not been read back, or reads contradict each other: never write twice.
fn awaiting_readback(observed: &Observed) -> Option<Plan> {
    if observed.reading().is_some_and(|reading| reading.lags) {
        return Some(Plan::Wait(Wait::Readback));
    }
    let unread = observed.unread_write.as_ref()?;
    if observed.latest().is_some_and(Latest::is_spec) || unread.lasted >= observed.timings.readback_timeout {
        return None;
    }
    // A retry keeps reporting the earlier failure until it is read back.
    match &observed.failed {
        Some(earlier) => Some(failed(observed, earlier)),
        None => Some(Plan::Wait(Wait::Readback)),
    }
}

/// The latest version is older than at the last read. Wait, because a lagging node gives the same result.
fn went_backwards(observed: &Observed) -> Option<Plan> {
    let is_recent = observed.provenance.regressed_for? < observed.timings.readback_timeout;
    is_recent.then_some(Plan::Wait(Wait::Confirmation))
}

/// `spec.compatibility` is not the subject's level yet. A looser level waits for a SubjectConfig in the same apply.
fn set_level(observed: &Observed) -> Option<Plan> {
    let level = observed.settings.levels.due?;
    let reading = observed.reading()?;
    match &observed.settings.levels.error {
        // The error is transient.
        Some(error) if error.passes => return Some(Plan::Wait(Wait::Level(error.clone()))),
        Some(error) => return Some(Plan::Blocked(Blocked::RegistryTrouble(error.clone()))),
        None => {}
    }
    if reading.management == Management::Observe {
        return Some(Plan::PlannedLevel(level));
    }
    let is_looser = !level.implies(reading.level.level);
    if is_looser && let Some(left) = observed.may_be_tightened {
        return Some(Plan::Wait(Wait::Grace { left }));
    }
    Some(Plan::SetLevel(level))
}

/// `normalize` was turned on after the latest version was registered.
fn normalize(observed: &Observed) -> Option<Plan> {
    if !observed.settings.normalize_due {
        return None;
    }
    let management = observed.reading()?.management;
    if let Some(obstacle) = waiting_for_config(observed, Change::Next).or_else(|| read_only(observed, Change::Next)) {
        return Some(obstacle);
    }
    if let Some(Answer::Away(failure)) = &observed.answer {
        return Some(unavailable(failure.clone()));
    }
    match management {
        Management::Full => Some(Plan::Normalize),
        Management::Observe => Some(Plan::Planned(Step::Register(Change::Next))),
    }
}

/// The level is set before a change, but after a first version: some registries accept no level before that.
fn level_first(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    // With `management: Observe`, go on, so that status describes the change and not only the level.
    set_level(observed).filter(|plan| !matches!(plan, Plan::PlannedLevel(_)))
}

/// The latest version is the spec.
fn in_sync(observed: &Observed) -> Option<Plan> {
    match observed.latest()?.sameness {
        Sameness::Same => Some(Plan::InSync(InSync::Latest)),
        Sameness::SameToRegistry => Some(Plan::InSync(InSync::LatestToRegistry)),
        Sameness::Other => None,
    }
}

/// The `apply` command plans first, and writes only on top of the version that it saw then. A later version may come
/// from a newer commit.
fn changed_since_plan(observed: &Observed) -> Option<Plan> {
    let planned_on = observed.provenance.planned_on?;
    let latest = observed.latest()?.version;
    let is_own = observed.last_applied.as_ref().is_some_and(|applied| applied.version == latest);
    (latest.number() > planned_on && !is_own).then_some(Plan::Blocked(Blocked::ChangedSincePlan { latest }))
}

/// The last applied version was deleted; `driftPolicy: Revert` or a disposable registry registers it again. Waits
/// first, because a lagging node gives the same result.
fn version_missing(observed: &Observed) -> Option<Plan> {
    let applied = observed.last_applied.as_ref()?;
    if observed.reading()?.applied_is_there {
        return None;
    }
    if observed.missing.is_some_and(|missing| missing < observed.timings.readback_timeout) {
        return Some(Plan::Wait(Wait::Readback));
    }

    let may_replace = observed.replaces_missing_version() && observed.reverts.len() < REVERTS_AN_HOUR;
    if may_replace && let Some(change) = replacement(observed, applied.version) {
        return Some(plan_change(observed, change));
    }
    if corrects_deleted_version(observed, applied.version) {
        return None;
    }
    Some(Plan::Blocked(Blocked::VersionMissing { applied: applied.version }))
}

/// Returns the change that would replace the deleted version, if there is one.
fn replacement(observed: &Observed, deleted: Version) -> Option<Change> {
    let reading = observed.reading()?;
    if let Some(version) = reading.spec_at {
        return reading.can_make_latest.then_some(Change::Revert(version));
    }
    // Another client has registered a version since. An edited spec must not overwrite it without a user's review.
    if observed.is_pending() && observed.latest().is_some_and(|latest| latest.version >= deleted) {
        return None;
    }
    Some(first_or_next(observed))
}

/// Whether a user deleted a bad version and corrected the spec. The registry still serves the deleted version's id, so
/// records with it stay readable, and the edit can proceed like any other.
fn corrects_deleted_version(observed: &Observed, deleted: Version) -> bool {
    observed.is_pending()
        && !observed.settings.is_disposable
        && observed.provenance.recorded_ids.as_ref().is_some_and(|ids| !ids.is_applied_id_gone)
        && observed.latest().is_none_or(|latest| latest.version != deleted)
}

/// The spec is unchanged, and another client registered a newer version.
fn drifted(observed: &Observed) -> Option<Plan> {
    let applied = observed.last_applied.as_ref()?.version;
    let latest = observed.latest()?.version;
    if observed.is_pending() || latest <= applied {
        return None;
    }
    let obstacle = match observed.spec.drift_policy {
        DriftPolicy::Ignore => return Some(Plan::InSync(InSync::Superseded)),
        DriftPolicy::Report => RevertHindrance::NotAsked,
        DriftPolicy::Revert if !observed.reading()?.can_make_latest => RevertHindrance::CannotMakeLatest,
        DriftPolicy::Revert if observed.reverts.len() >= REVERTS_AN_HOUR => RevertHindrance::TooOften,
        DriftPolicy::Revert => return Some(plan_change(observed, Change::Revert(applied))),
    };
    Some(Plan::Blocked(Blocked::Drifted { latest, revert: obstacle }))
}

/// No client could use a schema with an undefined name, even if the registry accepts it.
fn undefined(observed: &Observed) -> Option<Plan> {
    observed.undefined.clone().map(|why| Plan::Refused(Refused::Undefined(why)))
}

/// The registry would serve the text as another format.
fn type_clash(observed: &Observed) -> Option<Plan> {
    observed.inputs.type_clash.map(|other| Plan::Refused(Refused::TypeClash(other)))
}

/// A new resource whose spec is an older version, or not in the history: stale YAML never moves a subject backwards.
fn not_adopted(observed: &Observed) -> Option<Plan> {
    if observed.last_applied.is_some() {
        return None;
    }
    let latest = observed.latest()?.version;
    match (observed.reading()?.spec_at, observed.spec.adoption) {
        (Some(spec_at), _) => Some(not_latest(observed, spec_at, latest)),
        (None, Adoption::Update) => None,
        (None, Adoption::IfAdditive) if may_take_over(observed) => None,
        (None, Adoption::IfAdditive | Adoption::IfLatest) => Some(Plan::Blocked(Blocked::NotAdopted { latest })),
    }
}

/// An addition is judged like any other change. But a rejected one must not set the level of a foreign subject first.
fn may_take_over(observed: &Observed) -> bool {
    let would_only_set_level = observed.settings.levels.due.is_some() && rejected_by(observed).is_some();
    check_additive(observed).is_ok() && !would_only_set_level
}

/// The edited spec would undo changes in a latest version from another client. If the spec is an older version that
/// cannot become the latest, [`rollback`] reports that instead.
fn overwrites_foreign(observed: &Observed) -> Option<Plan> {
    let applied = observed.last_applied.as_ref()?.version;
    let latest = observed.latest()?.version;
    // `lost` lists the external changes that the spec would undo. `spec_at` is the older version that equals the spec.
    let SubjectSnapshot { lost, spec_at, can_make_latest, .. } = observed.reading()?;
    if latest <= applied || observed.spec.adoption == Adoption::Update {
        return None;
    }
    let keeps_external_changes = lost.as_ref().is_some_and(Changes::is_empty) && observed.contract.lost.is_empty();
    let can_become_latest = spec_at.is_none_or(|spec_at| spec_at <= applied && *can_make_latest);
    let would_overwrite = can_become_latest && !keeps_external_changes;
    would_overwrite.then_some(Plan::Blocked(Blocked::OverwritesForeign { latest }))
}

/// The spec is an older version than the last applied one: make it the latest, if the registry can.
fn rollback(observed: &Observed) -> Option<Plan> {
    let spec_at = observed.reading()?.spec_at?;
    let latest = observed.latest()?.version;
    let was_ours = observed.last_applied.as_ref().is_some_and(|applied| spec_at < applied.version);
    Some(if was_ours && observed.reading()?.can_make_latest {
        plan_change(observed, Change::Rollback(spec_at))
    } else {
        not_latest(observed, spec_at, latest)
    })
}

fn not_latest(observed: &Observed, spec_at: Version, latest: Version) -> Plan {
    let can_make_latest = observed.reading().is_some_and(|reading| reading.can_make_latest);
    Plan::Blocked(Blocked::NotLatest { spec_at, latest, can_make_latest })
}

/// The SubjectConfig is applied first, because one commit may change both level and schema.
fn waiting_for_config(observed: &Observed, _: Change) -> Option<Plan> {
    matches!(observed.config, ConfigView::Unsettled | ConfigView::Overruled).then_some(Plan::Wait(Wait::Config))
}

/// A blocking policy rejects the change. This comes before the level, because no override passes it.
fn violates_policy(observed: &Observed, _: Change) -> Option<Plan> {
    let _first_violation = observed.blocking_violations().next()?;
    // The same apply may add an exception.
    Some(after_grace(observed, Plan::Blocked(Blocked::ByPolicy)))
}

/// Only READWRITE accepts an ordinary new version.
fn read_only(observed: &Observed, _: Change) -> Option<Plan> {
    if let Some(Answer::ReadOnly { message }) = &observed.answer {
        return Some(Plan::Blocked(Blocked::ReadOnly(message.clone())));
    }
    let mode = observed.reading()?.mode;
    if mode.takes_writes() {
        return None;
    }
    Some(Plan::Blocked(Blocked::ReadOnly(format!("the mode is {mode}"))))
}

/// Even under NONE, some registries reject another format, or serve it as the first format.
fn type_is_fixed(observed: &Observed, _: Change) -> Option<Plan> {
    if !observed.changes_fixed_type() || observed.reading()?.level.level != Level::None {
        return None;
    }
    let from = observed.latest()?.schema_type;
    let to = observed.spec.schema_type;
    Some(Plan::Refused(Refused::NotTaken(format!(
        "the schema type changes from {from} to {to}, and this registry keeps one type for a subject, whatever the level; register it as another subject"
    ))))
}

/// Requests with this candidate timed out twice, and may block the registry for everyone.
fn times_out(observed: &Observed, _: Change) -> Option<Plan> {
    observed.inputs.times_out.then_some(Plan::Blocked(Blocked::TimesOut))
}

/// The registry returned an error for this candidate, and the backoff has not expired.
fn failing(observed: &Observed, _: Change) -> Option<Plan> {
    let failure = observed.failed.as_ref()?;
    let is_in_backoff = failure.rest.is_some();
    if is_in_backoff { Some(failed(observed, failure)) } else { None }
}

/// The engine runs before any write. A first version skips it, unless consumers may still read deleted versions.
fn evaluate_first(observed: &Observed, change: Change) -> Option<Plan> {
    let consumers = &observed.consumers;
    let may_have_consumers = consumers.count > Some(0) || consumers.are_hidden || consumers.has_recorded_hold;
    let is_needed = change != Change::First || (observed.is_pending() && may_have_consumers);
    let is_due = is_needed && observed.judged.is_none() && observed.answer.is_none();
    is_due.then_some(Plan::Act(Step::Judge(change)))
}

/// The registry does not enforce the declared level. The engine decides; if it cannot, nothing is registered.
fn level_not_held(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    let declared = observed.unheld_level()?;
    let answer = observed.judged.as_ref()?.answer;
    // The engine decides if it may reject changes for this registry, or if only the operator enforces this level.
    let can_decide = observed.reading()?.engine_binds || observed.settings.required_by.is_some();
    let obstacle = match answer {
        EngineAnswer::Compatible if can_decide => return None,
        EngineAnswer::Incompatible if can_decide => Plan::Refused(Refused::ByEngine),
        _ => Plan::Blocked(Blocked::LevelNotHeld { demanded: declared }),
    };
    Some(after_grace(observed, obstacle))
}

/// The engine rejects the change. The registry's check is called too, so that both verdicts are reported.
fn check_if_engine_rejects(observed: &Observed, change: Change) -> Option<Plan> {
    let needs_check = observed.engine_refuses() && observed.answer.is_none() && !observed.has_planned_level();
    needs_check.then_some(Plan::Act(Step::Check(change)))
}

/// Whether neither the engine nor the registry has rejected the change. A violation of the level is reported first.
fn passes_so_far(observed: &Observed) -> bool {
    !observed.engine_refuses() && observed.answer.as_ref().is_none_or(|answer| matches!(answer, Answer::WouldTake))
}

/// Consumers hold the change, and the engine cannot confirm that it is compatible: ask the registry first. Status will
/// offer an override for the consumers, which would also bypass a violation of the level that nobody has seen.
fn check_before_consumers(observed: &Observed, change: Change) -> Option<Plan> {
    // `Gap::OF_CHANGE` means that the change itself could not be analysed.
    let is_unanalysed = observed.consumers.blocking().any(|affected| affected.gap() == Some(Gap::OF_CHANGE));
    let is_undecided = is_unanalysed || observed.judged.as_ref()?.answer != EngineAnswer::Compatible;
    let needs_check =
        observed.consumers.may_hold() && is_undecided && observed.answer.is_none() && !observed.has_planned_level();
    needs_check.then_some(Plan::Act(Step::Check(change)))
}

/// The change breaks a blocking consumer, or may break one that is not evaluated. `spec.override` bypasses both, once
/// status records that.
fn held_by_consumers(observed: &Observed, _: Change) -> Option<Plan> {
    if !(observed.consumers.may_hold() && passes_so_far(observed)) {
        return None;
    }
    if !(observed.is_overridden() && observed.is_pending()) {
        // The same apply may update the consumer.
        return Some(after_grace(observed, hold(observed)));
    }
    // A record with a version is from an earlier use of the override.
    let is_recorded = observed.settings.override_record.as_ref().is_some_and(|record| {
        record.version.is_none() && Some(&record.request) == observed.settings.requested_override.as_ref()
    });
    (!is_recorded && observed.reading()?.management == Management::Full).then_some(Plan::RecordConsumers)
}

/// Chooses how to report a change that consumers block. A proven break takes precedence over a possible one.
fn hold(observed: &Observed) -> Plan {
    let mut blocking = observed.consumers.blocking();
    if blocking.clone().any(Affected::is_evaluated) {
        Plan::Blocked(Blocked::BreaksConsumers)
    } else if blocking.any(Affected::is_stalled) {
        Plan::Blocked(Blocked::UnevaluatedConsumers)
    } else {
        Plan::Wait(Wait::Consumers)
    }
}

/// `management: Observe`: call the registry's check if it could reject, and write nothing.
fn observed_only(observed: &Observed, change: Change) -> Option<Plan> {
    let reading = observed.reading()?;
    if reading.management == Management::Full {
        return None;
    }
    // For a first version, the check only validates the text.
    let nothing_to_ask = change != Change::First && reading.level.level == Level::None;
    if observed.has_planned_level() && change != Change::First {
        // The registry cannot check at a level that is not set yet.
        if observed.engine_refuses() {
            return Some(after_grace(observed, Plan::Refused(Refused::ByEngine)));
        }
        return Some(Plan::Planned(Step::Register(change)));
    }
    match &observed.answer {
        None if nothing_to_ask => Some(Plan::Planned(Step::Register(change))),
        None => Some(Plan::Act(Step::Check(change))),
        Some(Answer::WouldTake) if !observed.engine_refuses() => Some(Plan::Planned(Step::Register(change))),
        // `grace` and `verdict` handle rejections and errors.
        Some(_) => None,
    }
}

/// A rejection right after a change of spec or level is checked again before it is reported.
fn grace(observed: &Observed, _: Change) -> Option<Plan> {
    let is_rejected = match observed.answer {
        Some(Answer::Incompatible { .. }) => true,
        Some(Answer::WouldTake) => observed.engine_refuses(),
        _ => false,
    };
    if !is_rejected {
        return None;
    }
    let left = observed.grace_left?;
    Some(Plan::Wait(Wait::Grace { left }))
}

/// The registry's answer decides.
fn verdict(observed: &Observed, _: Change) -> Option<Plan> {
    Some(match observed.answer.as_ref()? {
        Answer::Incompatible { refusal: rejection, compared } => {
            Plan::Refused(Refused::Incompatible { refusal: rejection.clone(), compared: compared.clone() })
        }
        Answer::Invalid { message } => {
            rejected_type_change(observed).unwrap_or_else(|| Plan::Refused(Refused::Invalid(message.clone())))
        }
        Answer::Refused { message } | Answer::ReadOnly { message } => Plan::Refused(Refused::NotTaken(message.clone())),
        Answer::Away(failure) => unavailable(failure.clone()),
        Answer::WouldTake if observed.engine_refuses() => Plan::Refused(Refused::ByEngine),
        Answer::WouldTake => return None,
    })
}

/// A blocking consumer was just deleted, and may be created again. What it reads is unknown, so every change waits.
fn awaits_replacement(observed: &Observed, _: Change) -> Option<Plan> {
    let left = observed.consumers.verdicts.as_ref()?.replacement_wait?;
    Some(Plan::Wait(Wait::Grace { left }))
}

/// A change that some level would reject, or that could break a consumer, waits briefly. The same commit may tighten the
/// level or add that consumer.
fn may_be_tightened(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    let left = observed.may_be_tightened?;
    let passes_all = observed.judged.as_ref()?.levels.is_some_and(LevelVerdicts::pass_all);
    (!passes_all || observed.consumers.is_risky()).then_some(Plan::Wait(Wait::Grace { left }))
}

/// A registry error for this candidate is retried, then stalls. If the schema type changed, that is reported instead.
fn failed(observed: &Observed, failed: &Failed) -> Plan {
    if let Some(refused) = rejected_type_change(observed) {
        return refused;
    }
    let message = failed.message.clone();
    if failed.times < FAILURE_TRIES {
        Plan::Wait(Wait::RegistryFailed { message })
    } else {
        Plan::Blocked(Blocked::RegistryFails { message })
    }
}

/// Only NONE allows another schema type. Apicurio returns 500 or 422 for it instead of a verdict.
fn rejected_type_change(observed: &Observed) -> Option<Plan> {
    let latest = observed.latest()?;
    let level = observed.reading()?.level.level;
    if latest.schema_type == observed.spec.schema_type || level == Level::None {
        return None;
    }
    let message = format!("the schema type changes from {} to {}", latest.schema_type, observed.spec.schema_type);
    let rejection = Rejection { message, violations: Vec::new() };
    Some(Plan::Refused(Refused::Incompatible { refusal: rejection, compared: vec![latest.version] }))
}

fn first_or_next(observed: &Observed) -> Change {
    if observed.latest().is_some() { Change::Next } else { Change::First }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
pub(super) mod tests;
