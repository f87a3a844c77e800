//! Reports the outcome for a Schema in status, events and metrics, and schedules the next reconcile.

use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use crate::api::{Reason, Schema, SchemaStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::report::status_write::{self, Importance, StatusError};
use crate::reconcile::common::conditions::{Progress, Truth};
use crate::reconcile::common::input_error::InputError;
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::retry::backoff;
use crate::reconcile::schema::apply::Effect;
use crate::reconcile::schema::decision::{Blocked, Change, Plan, Refused, Wait};
use crate::reconcile::schema::observed::{Answer, EngineAnswer, Observed, RegistryView};
use crate::reconcile::schema::report::messages;
use crate::reconcile::schema::report::status::{self, applied_from};
use crate::reconcile::schema::state::SchemaState;
use crate::reconcile::timeouts::until_next_report;
use crate::telemetry::RefusedBy;

/// The polling interval for a write that has not been read back.
const READBACK_EVERY: Duration = Duration::from_secs(1);
/// Fallback interval while waiting for a SubjectConfig, whose watch normally triggers sooner.
const CONFIG_EVERY: Duration = Duration::from_secs(30);

/// Fallback interval while a ConfigMap or reference is unavailable.
const INPUT_EVERY: Duration = Duration::from_secs(10);

pub async fn report(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    plan: &Plan,
    effect: Effect,
    context: &Arc<Context>,
    state: &mut ObjectState<SchemaState>,
) -> Action {
    if let Some(next) = status::status(observed, plan, before)
        && next != *before
    {
        let transition = transition(before, &next, observed, plan, effect);
        let audit = overridden(before, &next);
        match write(schema, next, effect, observed.provenance.is_restored, context, state).await {
            Ok(true) => {}
            // The object has changed, so another reconcile follows.
            Ok(false) => return next_action(observed, plan, state),
            Err(error) => {
                tracing::warn!(%error, "failed to write the status; retrying");
                return requeue_with_backoff(state);
            }
        }
        if transition.is_some() && matches!(plan, Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine)) {
            // Only the engine's rule names, which are a bounded set.
            let rule = observed.judged.iter().flat_map(|it| &it.violations).find_map(|it| it.rule.as_deref());
            context.metrics.rejected(rule.unwrap_or("UNKNOWN"));
        }
        if let Some(refused_by) = disagreement(observed, effect) {
            let namespace = schema.namespace().unwrap_or_default();
            context.metrics.disagreed(&namespace, &observed.registry_name, refused_by);
        }
        if let Some(note) = loosened(observed, plan, effect, &mut state.own) {
            let warning = Transition { warning: true, reason: "LevelLoosened", note };
            context.events.publish(&warning, &schema.object_ref(&())).await;
        }
        for transition in transition.into_iter().chain(audit) {
            context.events.publish(&transition, &schema.object_ref(&())).await;
        }
    }
    next_action(observed, plan, state)
}

/// Returns false if the object changed or was deleted meanwhile.
async fn write(
    schema: &Schema,
    status: SchemaStatus,
    effect: Effect,
    is_restored: bool,
    context: &Arc<Context>,
    state: &mut ObjectState<SchemaState>,
) -> Result<bool, StatusError> {
    let api: Api<Schema> = Api::namespaced(context.cluster.client.clone(), &schema.namespace().unwrap_or_default());
    if is_restored {
        status_write::clear(&api, &schema.metadata).await?;
    }
    let nothing_new = effect == Effect::None && state.own.unreported.is_none();
    let importance = if nothing_new { Importance::Current } else { Importance::ReportsWrite };
    let reported = applied_from(&status);
    let written = status_write::write(&api, &schema.metadata, state.own.written.as_ref(), status, importance).await?;
    let Some(written) = written else { return Ok(false) };
    context.metrics.status_written("Schema");
    state.own.reverts.clear();
    state
        .own
        .unreported
        .take_if(|applied| reported.is_some_and(|it| (it.version, it.id) == (applied.version, applied.id)));
    // It is kept for every Schema, and a clone has no spare capacity.
    state.own.written = Some(crate::reconcile::common::written::Written { status: written.status.clone(), ..written });
    Ok(true)
}

/// The audit event for an override that has just registered its version.
fn overridden(before: &SchemaStatus, next: &SchemaStatus) -> Option<Transition> {
    let record = next.last_override.as_ref()?;
    let version = record.version.filter(|_| before.last_override.as_ref().and_then(|it| it.version).is_none())?;
    let note = format!("registered incompatible version {version} under spec.override: {}", record.request.reason);
    Some(Transition { warning: true, reason: "CompatibilityOverridden", note })
}

/// The warning for a change that was rejected before and has been registered under another level.
fn loosened(observed: &Observed, plan: &Plan, effect: Effect, state: &mut SchemaState) -> Option<String> {
    let (candidate, before) = state.rejected_under.take_if(|_| matches!(plan, Plan::InSync(_)))?;
    let is_same = effect != Effect::None && observed.spec.fingerprint.as_ref() == Ok(&candidate);
    (is_same && !observed.known_level()?.implies(before)).then(|| messages::loosened(observed, before))
}

fn requeue_with_backoff(state: &mut ObjectState<SchemaState>) -> Action {
    state.waits += 1;
    Action::requeue(backoff(state.waits - 1, fastrand::f64()))
}

fn next_action(observed: &Observed, plan: &Plan, state: &mut ObjectState<SchemaState>) -> Action {
    if let Plan::Wait(Wait::RegistryFailed { .. }) | Plan::Blocked(Blocked::RegistryFails { .. }) = plan {
        let rest = observed.failed.as_ref().and_then(|failed| failed.rest);
        return Action::requeue(rest.filter(|_| observed.unread_write.is_none()).unwrap_or(READBACK_EVERY));
    }
    if let (Plan::Blocked(Blocked::TimesOut), Some(pause)) = (plan, observed.inputs.timeout_pause) {
        return Action::requeue(pause);
    }
    // Watches usually trigger sooner, but do not cover subjects that others register, or indirect references.
    let is_following = matches!(plan, Plan::InSync(_)) && observed.inputs.is_following();
    if is_following || matches!(plan, Plan::Blocked(Blocked::Input(InputError::VersionNotFound { .. }))) {
        return requeue_with_backoff(state);
    }
    let Plan::Wait(wait) = plan else {
        state.waits = 0;
        // A step is left over when the step limit was reached.
        return if matches!(plan, Plan::Override(_) | Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize) {
            Action::requeue(READBACK_EVERY)
        } else {
            Action::await_change()
        };
    };
    let after = match (wait, &observed.registry) {
        (Wait::RegistryNotFound, RegistryView::NotFound { missed_for }) => until_next_report(*missed_for),
        (Wait::Readback, _) if observed.unread_write.is_some() || observed.missing.is_some() => READBACK_EVERY,
        (Wait::Input(_), _) => INPUT_EVERY,
        (Wait::Confirmation, _) => READBACK_EVERY,
        (Wait::Config, _) => CONFIG_EVERY,
        (Wait::Grace { left }, _) => *left,
        // Backs off, because inconsistent reads without a pending write may be permanent.
        (
            Wait::Replication
            | Wait::Readback
            | Wait::RegistryNotFound
            | Wait::RegistryAway(_)
            | Wait::RegistryFailed { .. },
            _,
        ) => {
            return requeue_with_backoff(state);
        }
    };
    state.waits = 0;
    Action::requeue(after)
}

/// The event for a status change. A resource that is healthy at its first report gets none.
fn transition(
    before: &SchemaStatus,
    next: &SchemaStatus,
    observed: &Observed,
    plan: &Plan,
    effect: Effect,
) -> Option<Transition> {
    let now = status::verdict(observed, plan);
    let was = find_condition(&before.conditions, condition::READY);
    let was_stalled = find_condition(&before.conditions, condition::STALLED).is_some();
    let same_reason = was.is_some_and(|was| was.reason == now.reason.as_str());
    match (effect, now.progress) {
        (Effect::Registered(change), Progress::Settled) if was.is_some() => {
            Some(Transition::normal(done(change), messages::done(observed, change)))
        }
        (_, Progress::Stalled) if !(was_stalled && same_reason && next.candidate == before.candidate) => {
            Some(Transition::warning(now.reason, now.message))
        }
        (_, Progress::Settled) if was_stalled && now.ready == Truth::True => {
            Some(Transition::normal(now.reason.as_str(), now.message))
        }
        // One event for each accepted external version.
        (_, Progress::Settled) if now.reason == Reason::Superseded && next.latest_version != before.latest_version => {
            Some(Transition::normal(now.reason.as_str(), now.message))
        }
        _ => None,
    }
}

/// The side that rejects the change, if the registry and the engine disagree.
fn disagreement(observed: &Observed, effect: Effect) -> Option<RefusedBy> {
    let judged = observed.judged_like_registry()?;
    let registry_accepts = match observed.answer {
        Some(Answer::WouldTake) => true,
        Some(Answer::Incompatible { .. }) => false,
        _ if effect != Effect::None => true,
        _ => return None,
    };
    match (judged.answer, registry_accepts) {
        (EngineAnswer::Incompatible, true) => Some(RefusedBy::Operator),
        (EngineAnswer::Compatible, false) => Some(RefusedBy::Registry),
        _ => None,
    }
}

fn done(change: Change) -> &'static str {
    match change {
        Change::First | Change::Next => "Registered",
        Change::Rollback(_) => "RolledBack",
        Change::Revert(_) => "Reverted",
    }
}
