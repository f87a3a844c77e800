//! Applies `spec.global`, and decides which registry resource may do so if several point at one registry.

use std::sync::Arc;

use super::{Goal, Task, Tracker, declared};
use crate::api::{Reason, SchemaRegistry, SchemaRegistrySpec};
use crate::reconcile::{
    Connection, Env, ObjectKey, RegistryFailure, Result, Session, context_of, key_of, registry_name,
};
use crate::registry::Priority;
use crate::registry::admin::Scope;

/// The task that applies a registry resource's `spec.global`.
pub fn task<'a>(session: &'a Session, spec: &'a SchemaRegistrySpec) -> Result<Task<'a>> {
    if spec.context.is_some() && !session.connection.has_contexts() {
        let message = match session.quirks().advice_without_contexts {
            Some(advice) => advice.to_owned(),
            None => format!("{} has no settings per context; remove spec.global", session.server.implementation),
        };
        return Err(RegistryFailure::permanent(Reason::NotHeld, message));
    }
    let scope = context_of(spec).map_or(Scope::Global, Scope::Context);
    Ok(Task {
        session,
        scope,
        goal: Goal::Declared(declared(&spec.global), None),
        known_config: None,
        known_mode: None,
    })
}

/// Writes the `spec.global` of a connection's registry resource, and reads it back.
pub async fn drive(connection: &Arc<Connection>, env: &Arc<Env>, tracker: &mut Tracker) -> Result<()> {
    check_owner(&connection.resource, env)?;
    let (session, mut writer) = Session::open(env, connection.clone(), Priority::Change).await?;
    let task = task(&session, &connection.resource.spec)?;
    task.converge(task.assess(tracker).await?, &mut writer, tracker).await
}

/// Fails unless this resource may manage the global settings. Only the oldest resource may, and never one that is
/// subject to a ClusterSchemaRegistry.
pub fn check_owner(registry: &SchemaRegistry, env: &Env) -> Result<()> {
    let all = env.resources.registries();
    // `bindings` has the registry resources whose rules apply to this one.
    let bindings = env.bindings(registry, &all);
    if let Some(shared) = bindings.global_managers().map(|shared| &shared.key).min() {
        return Err(managed_by(shared));
    }

    let is_overruled = bindings
        .global_sources()
        .iter()
        .any(|other| other.object.spec.global != registry.spec.global && rank(other.object) < rank(registry));
    if !is_overruled {
        return Ok(());
    }
    let message =
        "an older resource declares other global settings for this registry; remove spec.global from one of them";
    Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()))
}

/// The error for the `spec.global` of a resource that a ClusterSchemaRegistry governs.
pub fn managed_by(shared: &ObjectKey) -> RegistryFailure {
    let message = format!("this registry is managed by {}; remove spec.global", registry_name(shared));
    RegistryFailure::permanent(Reason::AccessDenied, message)
}

/// Sorts older resources first, then by namespace and name.
pub(crate) fn rank(registry: &SchemaRegistry) -> impl Ord + use<> {
    (registry.metadata.creation_timestamp.clone(), key_of(registry))
}
