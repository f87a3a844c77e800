//! The controller of `SchemaRegistry`: opens the connection and reports its health.

mod backup;
mod ids;
mod levels;
mod report;
mod status;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use kube::runtime::controller::Action;
use status::{GlobalRecord, Observed};

use super::context::Context;
use super::queue::loosened_subjects;
use super::report::outcome::while_unanswered;
use crate::api::{Reason, SchemaRegistry, SchemaRegistryStatus};
use crate::controller::context::RegistryState;
use crate::controller::monitor::ids::can_check;
use crate::reconcile::connection::id_check::guard;
use crate::reconcile::recorder::not_recorded;
use crate::reconcile::retries::FAILURE_TRIES;
use crate::reconcile::settings::unanswered::is_known_to_status;
use crate::reconcile::settings::{Assessment, Decision, Tracker, global};
use crate::reconcile::{Connection, Env, ObjectState, RegistryFailure, Result, is_paused, key_of, newest};

pub async fn reconcile(registry: &SchemaRegistry, context: &Arc<Context>) -> Action {
    if registry.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(registry);
    let mut state = context.states.registries.take(&key, &registry.metadata);
    let version = registry.metadata.resource_version.as_deref();
    let before = newest(registry.status.as_ref(), version, state.own.written.as_ref());
    let mut before = before.unwrap_or_default().into_owned();
    state.own.settings.resume(before.applied_settings, &before.unanswered_writes, &context.env.now());

    let observed = connect(registry, &mut before, context, &mut state).await.unwrap_or_else(Observed::Failed);
    let action = report::report(registry, &before, &observed, context, &mut state).await;
    let writes = state.own.settings.unanswered.all();
    let action = while_unanswered(action, writes, &registry.metadata, &mut state.waits, context);
    context.states.registries.put(key, state, |key| context.cluster.registries.get(key).is_some());
    action
}

/// Applies `spec.global`, refreshes the cached settings, and releases the resources that wait for them.
async fn apply_global(
    registry: &SchemaRegistry,
    connection: &Arc<Connection>,
    status: &mut SchemaRegistryStatus,
    context: &Context,
    state: &mut ObjectState<RegistryState>,
) -> (Option<GlobalRecord>, Option<RegistryFailure>) {
    let is_declared = connection.resource.spec.global.is_some();
    if !is_declared && status.applied_settings.is_none() && state.own.settings.unanswered.all().is_empty() {
        return (Some(GlobalRecord::default()), None);
    }
    let (record, failure) = match write_global(registry, connection, status, context, state).await {
        Ok((Assessment { applied, retained, .. }, obstacle)) => (Some(GlobalRecord { applied, retained }), obstacle),
        // Another resource has taken over the global settings.
        Err(failure) if !is_declared && matches!(failure.reason, Reason::AccessDenied | Reason::SubjectConflict) => {
            (Some(GlobalRecord::default()), None)
        }
        Err(failure) => (None, Some(failure)),
    };
    let is_changed = match connection.global().await {
        Ok(global) => connection.set_global(global),
        Err(failure) => return (record, Some(failure)),
    };

    // Resources wait for `spec.global` until it is applied, or has failed for good. A loosening that has to wait holds
    // up nothing, and neither does a write that a gateway keeps rejecting.
    let is_retried = failure.as_ref().is_some_and(|failure| {
        let is_rejected = record.is_none() && failure.is_unknown_answer() && state.waits >= FAILURE_TRIES;
        failure.is_transient() && failure.reason != Reason::WaitingForConfig && !connection.is_replica() && !is_rejected
    });
    let ends_wait = !is_retried && connection.global_pending.swap(false, Ordering::Relaxed);
    if ends_wait || is_changed {
        context.enqueue_dependents(&connection.registry);
    }
    (record, failure)
}

/// Writes the global settings. `status` records the write and the earlier level first, and is stored.
async fn write_global(
    registry: &SchemaRegistry,
    connection: &Arc<Connection>,
    status: &mut SchemaRegistryStatus,
    context: &Context,
    state: &mut ObjectState<RegistryState>,
) -> Result<(Assessment, Option<RegistryFailure>)> {
    let env = &context.env;
    let applied = status.applied_settings.unwrap_or_default();
    let record =
        |assessment: &Assessment, tracker: &Tracker| status_before_write(registry, status, assessment, tracker, env);
    let is_recorded = |assessment: &Assessment, tracker: &Tracker| record(assessment, tracker).is_none();
    let (assessment, obstacle) = global::drive(connection, env, applied, &mut state.own.settings, is_recorded).await?;
    let Some(recorded) = record(&assessment, &state.own.settings) else { return Ok((assessment, obstacle)) };

    if report::write(registry, recorded.clone(), context, state).await != Ok(true) {
        return Err(not_recorded());
    }
    *status = recorded;
    let is_recorded = |assessment: &Assessment, tracker: &Tracker| {
        status_before_write(registry, status, assessment, tracker, env).is_none()
    };
    global::drive(connection, env, assessment.applied, &mut state.own.settings, is_recorded).await
}

/// The status that has to be stored before the assessment's write. None if `status` will do.
fn status_before_write(
    registry: &SchemaRegistry,
    status: &SchemaRegistryStatus,
    assessment: &Assessment,
    tracker: &Tracker,
    env: &Env,
) -> Option<SchemaRegistryStatus> {
    let Decision::Write(step) = &assessment.decision else { return None };
    let generation = registry.metadata.generation;
    if is_known_to_status(&status.conditions, generation, status.applied_settings, assessment.applied) {
        return None;
    }
    let planned = assessment.changes.entries(step, &env.now());
    let record = tracker.unanswered.before_sending(&planned, &status.unanswered_writes);
    if record.is_none() && !assessment.needs_record {
        return None;
    }
    Some(SchemaRegistryStatus {
        applied_settings: assessment.applied.for_status(),
        unanswered_writes: record.unwrap_or_else(|| status.unanswered_writes.clone()),
        ..status.clone()
    })
}

/// Opens or reuses the connection, waits for its first probe, and applies `spec.global`.
async fn connect(
    registry: &SchemaRegistry,
    status: &mut SchemaRegistryStatus,
    context: &Context,
    state: &mut ObjectState<RegistryState>,
) -> Result<Observed> {
    if is_paused(registry) {
        return Ok(Observed::Paused);
    }
    let cluster_registries = context.env.resources.cluster_registries();
    if let Some(shared) = context.env.bindings(registry, &cluster_registries).shared_with_production() {
        return Err(RegistryFailure::permanent(Reason::InvalidResource, format!("this resource {shared}")));
    }
    let connection = context.env.connect(registry)?;
    if !std::mem::replace(&mut state.own.has_followed_deletions, true) {
        loosened_subjects::follow_deletions(&status.loosened_subjects, &connection, context);
    }
    // A user has changed the reconcile annotation.
    if state.is_requested {
        connection.reconnect.notify_one();
        connection.levels.sweep_requested.notify_one();
    }
    state.own.settings.begin(&connection, state.is_requested);
    let server = connection.server().await?;

    // Check the schema ids now, so that the first status has the result. The monitor tries again after an error.
    if connection.ledger.findings().is_none() && connection.watches_ids() && can_check(&connection, context) {
        let _ = guard::check_all_contexts(&connection, &context.env).await;
    }
    if let Some(failure) = connection.reported_failure() {
        return Err(failure);
    }

    let (global, global_failure) = apply_global(registry, &connection, status, context, state).await;
    let identity = context.env.address(registry).name().to_owned();
    Ok(Observed::Connected { identity, server: connection.cached_server().unwrap_or(server), global_failure, global })
}
