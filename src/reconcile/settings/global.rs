//! Applies `spec.global`.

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

pub async fn drive(connection: &Arc<Connection>, env: &Arc<Env>, tracker: &mut Tracker) -> Result<()> {
    check_owner(&connection.resource, env)?;
    let (session, mut writer) = Session::open(env, connection.clone(), Priority::Change).await?;
    let task = task(&session, &connection.resource.spec)?;
    task.converge(task.assess(tracker).await?, &mut writer, tracker).await
}

/// Fails unless this resource may manage the global settings. Only the oldest resource may, and never one that is
/// subject to a ClusterSchemaRegistry.
pub fn check_owner(registry: &SchemaRegistry, env: &Env) -> Result<()> {
    let (address, id) = (env.address(registry), env.registry_id(registry));
    let all = env.resources.registries();
    let all = all.iter().flat_map(|it| &it.0);
    let shared =
        all.clone().filter(|it| key_of(*it).is_cluster_scoped() && env.address(it).has_global_settings_of(&address));
    if let Some(shared) = shared.map(key_of).min().filter(|_| !key_of(registry).is_cluster_scoped()) {
        let message = format!("this registry is managed by {}; remove spec.global", registry_name(&shared));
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
    if !all.into_iter().any(outranks) {
        return Ok(());
    }
    let message =
        "an older resource declares other global settings for this registry; remove spec.global from one of them";
    Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()))
}
