//! Applies `spec.global`.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::api::{Management, Reason, SchemaRegistry};
use crate::controller::context::Context;
use crate::reconcile::common::naming::context_of;
use crate::reconcile::common::object::{key_of, registry_name};
use crate::reconcile::connection::Connection;
use crate::reconcile::connection::session::Session;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::settings::converge as settings;
use crate::reconcile::settings::converge::Unconfirmed;
use crate::registry::Priority;
use crate::registry::admin::{MODE, Scope, Section};

/// Writes the settings, refreshes their cached copy, and releases the resources that wait for them.
pub async fn apply(
    connection: &Arc<Connection>,
    context: &Context,
    last: &mut Unconfirmed,
) -> Result<(), RegistryFailure> {
    if connection.resource.spec.global.is_none() {
        return Ok(());
    }
    let result = converge(connection, context, last).await;
    let is_changed = connection.set_global(connection.track(connection.client.global().await)?);
    let is_retried = result.as_ref().is_err_and(|failure| failure.passes && !connection.is_replica());
    if !is_retried && connection.global_pending.swap(false, Ordering::Relaxed) || is_changed {
        context.enqueue_dependents(&connection.registry);
    }
    result
}

async fn converge(
    connection: &Arc<Connection>,
    context: &Context,
    last: &mut Unconfirmed,
) -> Result<(), RegistryFailure> {
    let spec = &connection.resource.spec;
    check_owner(&connection.resource, context)?;
    let session = Session::open(&context.env, connection.clone(), Priority::Change).await?;
    let mut desired = settings::declared(&spec.global);
    let Some(scope) = context_of(spec).map(Scope::Context) else {
        return settings::converge(&session, Scope::Global, desired, last).await;
    };
    if !connection.client.has_settings() {
        let message = format!("{} has no settings per context; remove spec.global", session.server.implementation);
        return Err(RegistryFailure::permanent(Reason::NotHeld, message));
    }
    // A context's first config hides everything that it inherited.
    if desired.keys().any(|name| name != MODE) {
        let effective = connection.track(connection.client.read_settings(Section::Config, scope, true).await)?;
        desired = effective.into_iter().chain(desired).collect();
    }
    settings::converge(&session, scope, desired, last).await
}

/// Only the oldest resource manages a scope, and never one that a ClusterSchemaRegistry governs.
fn check_owner(registry: &SchemaRegistry, context: &Context) -> Result<(), RegistryFailure> {
    let env = &context.env;
    let (address, id) = (env.address(registry), env.registry_id(registry));
    let shared = context.cluster.cluster_registries.keys_where(|it| env.address(it).has_global_settings_of(&address));
    if let Some(shared) = shared.iter().min().filter(|_| !key_of(registry).is_cluster_scoped()) {
        let message = format!("this registry is managed by {}; remove spec.global", registry_name(shared));
        return Err(RegistryFailure::permanent(Reason::AccessDenied, message));
    }
    let rank =
        |it: &SchemaRegistry| (!key_of(it).is_cluster_scoped(), it.metadata.creation_timestamp.clone(), key_of(it));
    let outranks = |it: &SchemaRegistry| {
        it.spec.global.is_some()
            && it.spec.global != registry.spec.global
            && it.spec.management == Management::Full
            && rank(it) < rank(registry)
            && context_of(&it.spec) == context_of(&registry.spec)
            && env.registry_id(it).is_same(&id)
    };
    if context.cluster.registries.keys_where(outranks).is_empty() {
        return Ok(());
    }
    let message =
        "an older resource declares other global settings for this registry; remove spec.global from one of them";
    Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()))
}
