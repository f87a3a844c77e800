//! Reports the outcome for a Schema in status, events and metrics, and schedules the next reconcile.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use super::consumers;
use crate::api::{AdviceStatus, Level, LevelVerdict, Reason, Schema, SchemaStatus};
use crate::codes::Code;
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::report::state_event::state_event;
use crate::controller::report::status_write::{self, Importance};
use crate::controller::report::{level_events, outcome};
use crate::findings::render;
use crate::reconcile::producer::obstacle::LOOKUP_PATH;
use crate::reconcile::schema::drive::SchemaOutcome;
use crate::reconcile::schema::report::advice::deserves_event;
use crate::reconcile::schema::report::status::{self, applied_from};
use crate::reconcile::schema::report::{losses, messages};
use crate::reconcile::schema::{
    Answer, Blocked, Change, EngineAnswer, Observed, Plan, Refused, RegistryView, SchemaState, Wait,
};
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::{InputError, ObjectState, Progress, has_reason};
use crate::registry::admin::SettingsScope;
use crate::telemetry::RefusedBy;

/// The polling interval for a write that has not been read back.
const READBACK_EVERY: Duration = Duration::from_secs(1);
/// Fallback interval while waiting for a SubjectConfig, whose watch normally triggers sooner.
const CONFIG_EVERY: Duration = Duration::from_secs(30);

/// Fallback interval while a ConfigMap or reference is unavailable.
const INPUT_EVERY: Duration = Duration::from_secs(10);

pub async fn report(
    schema: &Schema,
    outcome: &mut SchemaOutcome,
    context: &Arc<Context>,
    state: &mut ObjectState<SchemaState>,
) -> Action {
    // Concurrent reconciles can share this data-loss check until the status is written.
    let data_loss_check = outcome.check.take();
    let SchemaOutcome { before, observed, plan, .. } = &*outcome;
    // The level may follow the first version in a later reconcile, because status must record the old level first.
    let is_new_subject = state.own.is_subject_new || outcome.registered == Some(Change::First);
    state.own.is_subject_new = is_new_subject && !matches!(plan, Plan::InSync(_));
    // Undoing another client's change of the level leaves the status as it was.
    while let Some(write) = state.own.writes.settings.take_level_write() {
        if let Ok(subject) = &observed.spec.subject
            && let Some(event) =
                level_events::of_write(write, &SettingsScope::Subject(subject).to_string(), is_new_subject)
        {
            context.events.publish(&event, &schema.object_ref(&())).await;
        }
    }
    let Some(next) = status::status(observed, plan, before).filter(|next| next != before) else {
        return next_action(observed, plan, state);
    };

    // Compare the statuses now, but publish the events only once the new one is written.
    // A status without a new result only records an unanswered write.
    let has_result = next.conditions != before.conditions || next.unanswered_writes == before.unanswered_writes;
    let transition = transition(outcome, &next).filter(|_| has_result);
    let is_new_result =
        next.candidate != before.candidate || !has_reason(&before.conditions, status::verdict(observed, plan).reason);
    let audit = overridden(before, &next);
    let bypass = if audit.is_none() { passed_by_undeclared_level(outcome, &next) } else { None };
    let replaced_id = replaced_id(before, &next);
    let deleted_version = breaks_deleted_version(outcome, &next);
    let new_version = consumers::new_version(before, &next);
    let is_shown =
        |retained: &&RetainedSetting| !retained.is_warning || next.advice.contains(&render::advice(&retained.advice));
    let retained = level_events::of_retained(observed.settings.levels.retained.iter().filter(is_shown), &before.advice);
    let warnings = [accepted_losses(outcome), new_advice(outcome, &next)];
    let no_longer_blocking = consumers::no_longer_blocking(before, &next);

    let result = write(schema, next, outcome, context, state).await;
    drop(data_loss_check);
    match result {
        Ok(true) => {}
        // The object has changed, so another reconcile follows.
        Ok(false) => return next_action(observed, plan, state),
        Err(retry) => return retry,
    }

    if is_new_result {
        count_rejection(observed, plan, context);
    }
    if let Some(refused_by) = disagreement(observed, outcome.registered.is_some()) {
        context.metrics.disagreed(&schema.namespace().unwrap_or_default(), &observed.registry_name, refused_by);
    }

    let loosened = loosened(outcome, &mut state.own).or(bypass);
    for transition in [loosened, transition, audit, replaced_id, deleted_version]
        .into_iter()
        .flatten()
        .chain(retained)
        .chain(warnings.into_iter().flatten())
    {
        context.events.publish(&transition, &schema.object_ref(&())).await;
    }
    consumers::report_revoked(schema, no_longer_blocking, context).await;
    if let Some(version) = new_version {
        consumers::report_broken(schema, outcome, version, context).await;
    }
    next_action(observed, plan, state)
}

/// Counts the change in the metrics, if it is incompatible or breaks a consumer.
fn count_rejection(observed: &Observed, plan: &Plan, context: &Context) {
    match plan {
        Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine) => {
            // Use only the engine's rule names as metric labels, because they are a bounded set.
            let mut violations = observed.judged.iter().flat_map(|evaluation| &evaluation.violations);
            let rule = violations.find_map(|violation| violation.rule.as_deref());
            context.metrics.rejected(rule.unwrap_or("UNKNOWN"));
        }
        Plan::Refused(Refused::LosesData) => {
            context.metrics.rejected(observed.losses().next().map_or("UNKNOWN", |loss| loss.code.as_str()));
        }
        Plan::Blocked(Blocked::BreaksConsumers) => {
            let is_registered = false;
            context.metrics.broke_consumers(is_registered);
        }
        _ => {}
    }
}

/// Writes the status like [`outcome::write`], after clearing one that was restored from a backup.
async fn write(
    schema: &Schema,
    status: SchemaStatus,
    outcome: &SchemaOutcome,
    context: &Context,
    state: &mut ObjectState<SchemaState>,
) -> Result<bool, Action> {
    let api: Api<Schema> = Api::namespaced(context.cluster.client.clone(), &schema.namespace().unwrap_or_default());
    if outcome.observed.provenance.is_restored
        && let Err(error) = status_write::clear(&api, &schema.metadata).await
    {
        log_failure!(error, "failed to clear a restored status; retrying");
        return Err(outcome::with_backoff(&mut state.waits));
    }

    let ObjectState { own, waits, .. } = state;
    let last_applied = applied_from(&status);
    // The status is the only record of a registration, a revert or a level, so it must then be written even after an edit.
    let has_write = outcome.registered.is_some()
        || own.writes.unreported.is_some()
        || !own.writes.reverts.is_empty()
        || status.unanswered_writes != outcome.before.unanswered_writes
        || status.applied_settings != outcome.before.applied_settings;
    let importance = if has_write { Importance::ReportsWrite(&schema.spec.registry_ref) } else { Importance::Current };
    let is_written =
        outcome::write(&api, &schema.metadata, status, importance, &mut own.written, waits, context).await?;
    if is_written {
        own.writes.confirm_reported(last_applied.as_ref());
    }
    Ok(is_written)
}

/// The audit event for an override that has just registered its version.
fn overridden(before: &SchemaStatus, next: &SchemaStatus) -> Option<Transition> {
    let record = next.last_override.as_ref()?;
    let version = record.version?;
    let was_reported = before.last_override.as_ref().is_some_and(|earlier| earlier.version.is_some());
    if was_reported {
        return None;
    }

    let reason = &record.request.reason;
    let consumers = record.consumers.join(", ");
    let note = if consumers.is_empty() {
        format!("registered incompatible version {version} under spec.override: {reason}")
    } else {
        format!("registered version {version} under spec.override: {reason}; it breaks the consumers {consumers}")
    };
    Some(Transition { warning: true, reason: "CompatibilityOverridden", note })
}

/// The audit events for a version that was registered although it loses data.
fn accepted_losses(SchemaOutcome { observed, registered, .. }: &SchemaOutcome) -> Vec<Transition> {
    let notes = if *registered == Some(Change::Next) { losses::accepted(observed) } else { Vec::new() };
    notes.into_iter().map(|note| Transition::warning(Reason::LosesData, note)).collect()
}

/// One warning for each code of the serious advice that a registered schema did not have before.
fn new_advice(SchemaOutcome { before, plan, .. }: &SchemaOutcome, next: &SchemaStatus) -> Vec<Transition> {
    let (mut events, mut codes) = (Vec::new(), HashSet::new());
    for advice in next.advice.iter().filter(|_| matches!(plan, Plan::InSync(_))) {
        let Some(code) = advice.code().filter(|code| deserves_event(*code)) else { continue };
        // The advice on a pending change has had no event.
        let was_pending = before.candidate != next.candidate && code.is_from_engine();
        // That advice names the id, which each version changes.
        let is_same = |known: &AdviceStatus| {
            known == advice
                || (advice.path.as_deref() == Some(LOOKUP_PATH)
                    && (&known.code, &known.path) == (&advice.code, &advice.path))
        };
        if (was_pending || !before.advice.iter().any(is_same)) && codes.insert(code) {
            events.push(Transition { warning: true, reason: code.as_str(), note: advice.message.clone() });
        }
    }
    events
}

/// The warning for a first version that breaks the soft-deleted one. An adopted version only gets the advice.
fn breaks_deleted_version(
    SchemaOutcome { before, registered, .. }: &SchemaOutcome,
    next: &SchemaStatus,
) -> Option<Transition> {
    let advice = next.advice.iter().find(|advice| advice.code() == Some(Code::BreaksDeletedVersion))?;
    let is_adopted = registered.is_none() && before.conditions.is_empty();
    if is_adopted || before.advice.contains(advice) {
        return None;
    }
    Some(Transition { warning: true, reason: Code::BreaksDeletedVersion.as_str(), note: advice.message.clone() })
}

/// The warning for a Schema that goes on with another id, because the registry has lost its earlier one.
fn replaced_id(before: &SchemaStatus, next: &SchemaStatus) -> Option<Transition> {
    let old = before.last_applied.as_ref()?.id;
    let new = next.last_applied.as_ref()?.id;
    let is_replaced = old != new && next.missing_versions.iter().any(|missing| missing.id == old);
    if !is_replaced {
        return None;
    }

    let keeps_its_id = before.earlier_version.is_some_and(|earlier| earlier.id == new);
    let which =
        if keeps_its_id { "that of the reverted text".to_owned() } else { format!("and this schema now has id {new}") };
    let note = format!(
        "the registry has lost id {old}, {which}; messages with id {old} cannot be read until schema-registrar restore \
         brings it back"
    );
    Some(Transition::warning(Reason::IdsMissing, note))
}

/// The warning for a change that was rejected before and has been registered under another level.
fn loosened(
    SchemaOutcome { observed, plan, registered, .. }: &SchemaOutcome,
    state: &mut SchemaState,
) -> Option<Transition> {
    if !matches!(plan, Plan::InSync(_)) {
        return None;
    }
    let (rejected, old_level) = state.rejected_under.take()?;
    let is_now_registered = registered.is_some() && observed.spec.fingerprint.as_ref() == Ok(&rejected);
    if !is_now_registered || observed.known_level()?.implies(old_level) {
        return None;
    }
    Some(Transition {
        warning: true,
        reason: Code::LevelLoosened.as_str(),
        note: messages::loosened(observed, old_level),
    })
}

/// The warning for a new version that the declared global level would have rejected.
fn passed_by_undeclared_level(
    SchemaOutcome { before, observed, registered, .. }: &SchemaOutcome,
    next: &SchemaStatus,
) -> Option<Transition> {
    let global = observed.settings.levels.bypassed_global?;
    let is_new = registered.is_some() || consumers::new_version(before, next).is_some();
    let compatibility = next.compatibility.as_ref()?;
    // Under an undeclared NONE, our own version has passed the global level, or had an override.
    let was_checked = registered.is_some() && compatibility.level == Some(Level::None);
    if !is_new
        || was_checked
        || next.candidate.is_some()
        || compatibility.levels?.of(global) != LevelVerdict::Incompatible
    {
        return None;
    }
    let note = format!(
        "version {} violates the global level {global}, and was accepted only because the subject has the level {}, which \
         no resource declares; check that its consumers can read it, and set spec.compatibility to {global}",
        next.last_applied.as_ref()?.version,
        compatibility.level?
    );
    Some(Transition { warning: true, reason: Code::UndeclaredLevelNone.as_str(), note })
}

/// Decides when to reconcile again. Without a delay, the Schema waits for a watch event or the drift check.
fn next_action(observed: &Observed, plan: &Plan, state: &mut ObjectState<SchemaState>) -> Action {
    let recheck_in = observed.consumers.verdicts.as_ref().and_then(|verdicts| verdicts.recheck_in);
    if plan.is_held() && recheck_in.is_some() {
        return outcome::after(recheck_in, &mut state.waits);
    }

    let delay = match (plan, &observed.registry) {
        (Plan::Wait(Wait::RegistryFailed { .. }) | Plan::Blocked(Blocked::RegistryFails { .. }), _) => {
            match observed.failed.as_ref().and_then(|failed| failed.rest) {
                Some(backoff) if observed.unread_write.is_none() => Some(backoff),
                _ => Some(READBACK_EVERY),
            }
        }
        (Plan::Blocked(Blocked::TimesOut), _) => observed.inputs.timeout_pause,
        (Plan::Wait(Wait::RegistryNotFound), RegistryView::NotFound { missed_for }) => {
            Some(observed.timings.until_next_report(*missed_for))
        }
        (Plan::Wait(Wait::Readback), _) if observed.unread_write.is_some() || observed.missing.is_some() => {
            Some(READBACK_EVERY)
        }
        (Plan::Wait(Wait::Confirmation), _) => Some(READBACK_EVERY),
        (Plan::Wait(Wait::Input(_) | Wait::FollowedEdit { .. }), _) => Some(INPUT_EVERY),
        (Plan::Wait(Wait::NewText) | Plan::RecordLevel(_), _) => Some(Duration::ZERO),
        (Plan::Wait(Wait::Config), _) => Some(CONFIG_EVERY),
        (Plan::Wait(Wait::Grace { left }), _) => Some(*left),
        // A `follow: Always` reference has yet to move to a newer version. Poll, because no watch covers indirect
        // references, or subjects that other clients register.
        (Plan::InSync(_), _) if observed.inputs.is_following() => return outcome::with_backoff(&mut state.waits),
        (Plan::Wait(Wait::RegistryAway(failure)), _) => return outcome::after_failure(failure, &mut state.waits),
        (Plan::Wait(_) | Plan::Blocked(Blocked::Input(InputError::VersionNotFound { .. })), _) => {
            return outcome::with_backoff(&mut state.waits);
        }
        // The reconcile ended with a step still to carry out.
        _ if plan.is_step() => Some(READBACK_EVERY),
        _ => match &observed.settings.levels.error {
            // Status is about the text, but the level still has to be written.
            Some(failure) if failure.is_transient() => return outcome::after_failure(failure, &mut state.waits),
            _ => None,
        },
    };
    outcome::after(delay, &mut state.waits)
}

/// The event for a status change. A resource that is healthy at its first report gets none.
fn transition(
    SchemaOutcome { before, observed, plan, registered, .. }: &SchemaOutcome,
    next: &SchemaStatus,
) -> Option<Transition> {
    let verdict = status::verdict(observed, plan);
    let is_first_report = before.conditions.is_empty();
    if let Some(change) = *registered
        && verdict.progress == Progress::Settled
        && !is_first_report
    {
        return Some(Transition::normal(event_reason(change), messages::done(observed, change)));
    }
    // One event for each accepted external version.
    if verdict.reason == Reason::Superseded && next.latest_version != before.latest_version {
        return Some(Transition::normal(verdict.reason.as_str(), render::for_resource(&verdict.message)));
    }
    state_event(&before.conditions, &verdict)
}

/// The side that rejects the change, if the registry and the engine disagree.
fn disagreement(observed: &Observed, is_registered: bool) -> Option<RefusedBy> {
    let judged = observed.judged_like_registry()?;
    let registry_accepts = match observed.answer {
        Some(Answer::WouldTake) => true,
        Some(Answer::Incompatible { .. }) => false,
        _ if is_registered => true,
        _ => return None,
    };
    match (judged.answer, registry_accepts) {
        (EngineAnswer::Incompatible, true) => Some(RefusedBy::Operator),
        (EngineAnswer::Compatible, false) => Some(RefusedBy::Registry),
        _ => None,
    }
}

fn event_reason(change: Change) -> &'static str {
    match change {
        Change::First | Change::Next => "Registered",
        Change::Rollback(_) => "RolledBack",
        Change::Revert(_) => "Reverted",
    }
}
