//! The controller of `SchemaRegistry`: opens the connection and reports its health.

mod backup;
mod ids;
mod levels;
mod report;
mod status;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use kube::runtime::controller::Action;
pub(super) use report::event_target;
use status::Observed;

use super::context::Context;
use crate::api::SchemaRegistry;
use crate::controller::context::RegistryState;
use crate::controller::monitor::ids::can_check;
use crate::reconcile::connection::id_check::guard;
use crate::reconcile::settings::{Tracker, global};
use crate::reconcile::{Connection, ObjectState, Result, is_paused, key_of, newest};

pub async fn reconcile(registry: &SchemaRegistry, context: &Arc<Context>) -> Action {
    if registry.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(registry);
    let mut state = context.states.registries.take(&key, &registry.metadata);
    let version = registry.metadata.resource_version.as_deref();
    let before = newest(registry.status.as_ref(), version, state.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();

    let observed = connect(registry, context, &mut state).await.unwrap_or_else(Observed::Failed);
    let action = report::report(registry, &before, &observed, context, &mut state).await;
    context.states.registries.put(key, state, |key| context.cluster.registries.get(key).is_some());
    action
}

/// Applies `spec.global`, refreshes the cached settings, and releases the resources that wait for them.
async fn apply_global(connection: &Arc<Connection>, context: &Context, tracker: &mut Tracker) -> Result<()> {
    if connection.resource.spec.global.is_none() {
        return Ok(());
    }
    let result = global::drive(connection, &context.env, tracker).await;
    let is_changed = connection.set_global(connection.global().await?);

    // Resources wait for `spec.global` until it is applied, or has failed for good. `passes` means transient.
    let is_retried = result.as_ref().is_err_and(|failure| failure.passes && !connection.is_replica());
    let ends_wait = !is_retried && connection.global_pending.swap(false, Ordering::Relaxed);
    if ends_wait || is_changed {
        context.enqueue_dependents(&connection.registry);
    }
    result
}

/// Opens or reuses the connection, waits for its first probe, and applies `spec.global`.
async fn connect(
    registry: &SchemaRegistry,
    context: &Context,
    state: &mut ObjectState<RegistryState>,
) -> Result<Observed> {
    if is_paused(registry) {
        return Ok(Observed::Paused);
    }
    let connection = context.env.connect(registry)?;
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

    let global_failure = apply_global(&connection, context, &mut state.own.settings).await.err();
    let identity = context.env.address(registry).name().to_owned();
    Ok(Observed::Connected { identity, server: connection.cached_server().unwrap_or(server), global_failure })
}
