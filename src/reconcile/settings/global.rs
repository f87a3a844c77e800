//! Applies `spec.global`, and decides which registry resource may do so if several point at one registry.

use std::sync::Arc;

use super::{Assessment, Record, Removal, Resets, SettingsGoal, Task, Tracker, declared};
use crate::api::{AppliedSettings, Reason, SchemaRegistry, SchemaRegistrySpec};
use crate::reconcile::{
    Connection, Env, ObjectKey, RegistryFailure, Result, Session, context_of, key_of, registry_name,
};
use crate::registry::Priority;
use crate::registry::admin::{LEVEL, SettingsScope};

/// The task that applies a registry resource's `spec.global`.
pub fn task<'a>(session: &'a Session, spec: &'a SchemaRegistrySpec) -> Result<Task<'a>> {
    if spec.context.is_some() && !session.connection.has_contexts() {
        let message = match session.quirks().advice_without_contexts {
            Some(advice) => advice.to_owned(),
            None => format!("{} has no settings per context; remove spec.global", session.server.implementation),
        };
        return Err(RegistryFailure::permanent(Reason::NotHeld, message));
    }
    Ok(Task::new(session, scope_of(spec), SettingsGoal::Declared(declared(&spec.global), None)))
}

pub fn scope_of(spec: &SchemaRegistrySpec) -> SettingsScope<'_> {
    context_of(spec).map_or(SettingsScope::Global, SettingsScope::Context)
}

/// Writes the `spec.global` of a connection's registry resource, and reads it back. `applied` is the record in its
/// status. Nothing is written unless `is_recorded` accepts the assessment.
pub async fn drive(
    connection: &Arc<Connection>,
    env: &Arc<Env>,
    applied: AppliedSettings,
    tracker: &mut Tracker,
    is_recorded: impl Fn(&Assessment, &Tracker) -> bool,
) -> Result<(Assessment, Option<RegistryFailure>)> {
    let resource = &connection.resource;
    check_owner(resource, env)?;
    let (session, mut writer) = Session::open(env, connection.clone(), Priority::Change).await?;
    let mut record = Record {
        applied,
        removal: Removal::Global,
        resets: Resets::Recorded.or_asked_by(&resource.spec),
        ..Record::default()
    };
    let all = env.resources.registries();
    for other in env.bindings(resource, &all).global_sources().iter().filter(|other| other.key != key_of(resource)) {
        record.others.settings.extend(declared(&other.object.spec.global));
    }
    record.others.sets_level = record.others.settings.contains_key(LEVEL);

    let mut task = Task { record: Some(record), ..task(&session, &resource.spec)? };
    let mut assessment = task.assess(tracker).await?;
    writer.log_arrivals(task.scope, tracker.unanswered.take_arrivals());
    if is_recorded(&assessment, tracker) {
        // The reads after a write no longer show the earlier level.
        task.record.iter_mut().for_each(|record| record.applied = assessment.applied);
        assessment = task.write_all(assessment, &mut writer, tracker).await?;
    }
    let obstacle = task.obstacle(&assessment);
    Ok((assessment, obstacle))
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
