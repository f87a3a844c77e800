//! Reports the outcome for a Schema in status, events and metrics, and schedules the next reconcile.

use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use crate::api::{Reason, Schema, SchemaStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::events::Transition;
use crate::controller::status_write::{self, Importance, StatusError};
use crate::reconcile::conditions::{Progress, Truth};
use crate::reconcile::input_error::InputError;
use crate::reconcile::retry::backoff;
use crate::reconcile::schema::apply::Effect;
use crate::reconcile::schema::decision::{Blocked, Change, Plan, Wait};
use crate::reconcile::schema::messages;
use crate::reconcile::schema::observed::{Answer, EngineAnswer, Observed, RegistrySeen};
use crate::reconcile::schema::state::SchemaMemory;
use crate::reconcile::schema::status::{self, applied_from};
use crate::reconcile::state::Memory;
use crate::reconcile::timeouts::until_more_is_said;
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
    seen: &Observed,
    plan: &Plan,
    effect: Effect,
    context: &Arc<Context>,
    memory: &mut Memory<SchemaMemory>,
) -> Action {
    if let Some(next) = status::status(seen, plan, before)
        && next != *before
    {
        let transition = transition(before, &next, seen, plan, effect);
        match write(schema, next, effect, seen.provenance.is_restored, context, memory).await {
            Ok(true) => {}
            // The object has changed, so another reconcile follows.
            Ok(false) => return look_again(seen, plan, memory),
            Err(error) => {
                tracing::warn!(%error, "failed to write the status; retrying");
                return again_soon(memory);
            }
        }
        if let Some(refused_by) = disagreement(seen, effect) {
            let namespace = schema.namespace().unwrap_or_default();
            context.metrics.disagreed(&namespace, &seen.registry_name, refused_by);
        }
        if let Some(note) = loosened(seen, plan, effect, &mut memory.own) {
            let warning = Transition { warning: true, reason: "LevelLoosened", note };
            context.events.tell(&warning, &schema.object_ref(&())).await;
        }
        if let Some(transition) = transition {
            context.events.tell(&transition, &schema.object_ref(&())).await;
        }
    }
    look_again(seen, plan, memory)
}

/// Returns false if the object changed or was deleted meanwhile.
async fn write(
    schema: &Schema,
    status: SchemaStatus,
    effect: Effect,
    is_restored: bool,
    context: &Arc<Context>,
    memory: &mut Memory<SchemaMemory>,
) -> Result<bool, StatusError> {
    let api: Api<Schema> = Api::namespaced(context.cluster.client.clone(), &schema.namespace().unwrap_or_default());
    if is_restored {
        status_write::clear(&api, &schema.metadata).await?;
    }
    let nothing_new = effect == Effect::None && memory.own.unreported.is_none();
    let importance = if nothing_new { Importance::Current } else { Importance::ReportsWrite };
    let told = applied_from(&status);
    let written = status_write::write(&api, &schema.metadata, memory.own.written.as_ref(), status, importance).await?;
    let Some(written) = written else { return Ok(false) };
    context.metrics.status_written("Schema");
    memory.own.reverts.clear();
    memory.own.unreported = memory.own.unreported.take().filter(|applied| told.as_ref() != Some(applied));
    memory.own.written = Some(written);
    Ok(true)
}

/// The warning for a change that was rejected before and has been registered under another level.
fn loosened(seen: &Observed, plan: &Plan, effect: Effect, memory: &mut SchemaMemory) -> Option<String> {
    let (candidate, before) = memory.rejected_under.take_if(|_| matches!(plan, Plan::InSync(_)))?;
    let is_same = effect != Effect::None && seen.spec.fingerprint.as_ref() == Ok(&candidate);
    (is_same && !seen.known_level()?.implies(before)).then(|| messages::loosened(seen, before))
}

fn again_soon(memory: &mut Memory<SchemaMemory>) -> Action {
    memory.waits += 1;
    Action::requeue(backoff(memory.waits - 1, fastrand::f64()))
}

fn look_again(seen: &Observed, plan: &Plan, memory: &mut Memory<SchemaMemory>) -> Action {
    if let Plan::Wait(Wait::RegistryFailed { .. }) | Plan::Blocked(Blocked::RegistryFails { .. }) = plan {
        let rest = seen.failed.as_ref().and_then(|failed| failed.rest);
        return Action::requeue(rest.filter(|_| seen.unread_write.is_none()).unwrap_or(READBACK_EVERY));
    }
    // Watches usually trigger sooner, but do not cover subjects that others register, or indirect references.
    let is_following = matches!(plan, Plan::InSync(_)) && seen.inputs.is_following();
    if is_following || matches!(plan, Plan::Blocked(Blocked::Input(InputError::VersionNotFound { .. }))) {
        return again_soon(memory);
    }
    let Plan::Wait(wait) = plan else {
        memory.waits = 0;
        // A step is left over when the step limit was reached.
        return if matches!(plan, Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize) {
            Action::requeue(READBACK_EVERY)
        } else {
            Action::await_change()
        };
    };
    let after = match (wait, &seen.registry) {
        (Wait::RegistryNotFound, RegistrySeen::NotFound { missed_for }) => until_more_is_said(*missed_for),
        (Wait::Readback, _) if seen.unread_write.is_some() || seen.missing.is_some() => READBACK_EVERY,
        (Wait::Input(_), _) => INPUT_EVERY,
        (Wait::Confirmation, _) => READBACK_EVERY,
        (Wait::Config, _) => CONFIG_EVERY,
        (Wait::Grace { left }, _) => *left,
        // Backs off, because inconsistent reads without a pending write may be permanent.
        (Wait::Readback | Wait::RegistryNotFound | Wait::RegistryAway(_) | Wait::RegistryFailed { .. }, _) => {
            return again_soon(memory);
        }
    };
    memory.waits = 0;
    Action::requeue(after)
}

/// The event for a status change. A resource that is healthy at its first report gets none.
fn transition(
    before: &SchemaStatus,
    next: &SchemaStatus,
    seen: &Observed,
    plan: &Plan,
    effect: Effect,
) -> Option<Transition> {
    let now = status::verdict(seen, plan);
    let was = find_condition(&before.conditions, condition::READY);
    let was_stalled = find_condition(&before.conditions, condition::STALLED).is_some();
    let same_reason = was.is_some_and(|was| was.reason == now.reason.as_str());
    match (effect, now.progress) {
        (Effect::Registered(change), Progress::Settled) if was.is_some() => {
            Some(Transition::normal(done(change), messages::done(seen, change)))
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
fn disagreement(seen: &Observed, effect: Effect) -> Option<RefusedBy> {
    let judged = seen.judged_like_registry()?;
    let registry_takes = match seen.answer {
        Some(Answer::WouldTake) => true,
        Some(Answer::Incompatible { .. }) => false,
        _ if effect != Effect::None => true,
        _ => return None,
    };
    match (judged.answer, registry_takes) {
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
