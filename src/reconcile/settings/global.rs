//! Applies `spec.global`, and decides which registry resource may do so if several point at one registry.

use std::sync::Arc;

use super::{Goal, Task, Tracker, declared};
use crate::api::{Management, Reason, SchemaRegistry, SchemaRegistrySpec};
use crate::reconcile::{Connection, Env, RegistryFailure, Result, Session, context_of, key_of, registry_name};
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
    Ok(Task { session, scope, goal: Goal::Declared(declared(&spec.global), None), planned_mode: None })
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
    let address = env.address(registry);
    let id = env.registry_id(registry);
    let cached = env.resources.registries();
    // A resource that cannot be decoded is left out, because its registry is unknown.
    let all: Vec<&SchemaRegistry> = cached.iter().filter_map(|guarded| guarded.0.as_ref().ok()).collect();

    let cluster_scoped = all.iter().copied().filter(|other| key_of(*other).is_cluster_scoped());
    let shared = cluster_scoped.filter(|other| env.address(other).has_global_settings_of(&address)).map(key_of).min();
    if let Some(shared) = shared
        && !key_of(registry).is_cluster_scoped()
    {
        let message = format!("this registry is managed by {}; remove spec.global", registry_name(&shared));
        return Err(RegistryFailure::permanent(Reason::AccessDenied, message));
    }

    let is_overruled = all.iter().any(|other| overrules(other, registry) && env.registry_id(other).is_same(&id));
    if !is_overruled {
        return Ok(());
    }
    let message =
        "an older resource declares other global settings for this registry; remove spec.global from one of them";
    Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()))
}

/// Whether `other` writes different global settings to the same context, and takes precedence.
fn overrules(other: &SchemaRegistry, registry: &SchemaRegistry) -> bool {
    other.spec.global.is_some()
        && other.spec.global != registry.spec.global
        && other.spec.management == Management::Full
        && rank(other) < rank(registry)
        && context_of(&other.spec) == context_of(&registry.spec)
}

/// Sorts cluster-scoped resources first, then older ones, then by namespace and name.
fn rank(registry: &SchemaRegistry) -> impl Ord + use<> {
    let key = key_of(registry);
    (!key.is_cluster_scoped(), registry.metadata.creation_timestamp.clone(), key)
}
