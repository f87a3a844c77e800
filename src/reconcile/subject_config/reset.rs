//! Carries out a SubjectConfig's deletion policy, or without one, restores the stricter level that it replaced.

use std::sync::Arc;

use tokio::time::Instant;

use super::observe::record_of;
use super::state::ConfigState;
use crate::api::{
    AppliedSettings, Level, Management, Reason, SchemaRegistry, SubjectConfig, condition, find_condition,
};
use crate::reconcile::common::deletion::{DeletionError, open_as_owner};
use crate::reconcile::settings::{LevelChange, Record, Removal, SettingsGoal, Step, Task, declared};
use crate::reconcile::{Env, ObjectState, Timings, key_of};
use crate::registry::admin::SettingsScope;
use crate::schema::Subject;

/// Restores the inherited value of each setting that still has the declared one. Returns the event message.
pub async fn drive(
    config: &SubjectConfig,
    env: &Arc<Env>,
    state: &mut ObjectState<ConfigState>,
) -> Result<String, DeletionError> {
    let status = config.status.clone().unwrap_or_default();
    let was_applied = status.compatibility.is_some()
        || find_condition(&status.conditions, condition::READY).is_some_and(|ready| ready.status == "True");
    let Some(subject) = status
        .subject
        .filter(|_| was_applied || state.own.resetting.is_some())
        .and_then(|name| Subject::parse(&name).ok())
    else {
        return Err(DeletionError::Keep("this resource was never applied".into()));
    };
    let (session, mut writer, _guard) = open_as_owner(env, config, &subject, state.deleting_since).await?;
    let goal = SettingsGoal::Reset(declared(&config.spec), status.inherited_settings.unwrap_or_default());
    let (task, state) = (Task::of(&session, &subject, goal), &mut state.own);
    let assessment = task.assess(&mut state.settings).await?;
    let names = assessment.changes.requested.keys().cloned().collect::<Vec<_>>().join(", ");
    state.resetting = state.resetting.take().or(Some(names).filter(|names| !names.is_empty()));
    // A node that is still loading its storage also reports no config, so wait before trusting that.
    let readback_timeout = Timings::of(&config.metadata).readback_timeout;
    state.absent_since = assessment.found.own.is_none().then(|| state.absent_since.unwrap_or_else(Instant::now));
    let may_be_stale = state.absent_since.is_some_and(|since| since.elapsed() < readback_timeout);
    let names = match state.resetting.clone() {
        Some(names) => names,
        None if may_be_stale => {
            return Err(DeletionError::waiting("the registry has no config for it; confirming that"));
        }
        None => return Err(DeletionError::Keep("no setting has the declared value".into())),
    };
    if assessment.found.parent.is_none() && matches!(assessment.changes.config, Some(Step::Set(..))) {
        return Err(DeletionError::Keep("the account cannot read the settings that it would inherit".into()));
    }
    match task.converge(assessment, &mut writer, &mut state.settings).await {
        Ok(()) => Ok(format!("reset {names} of subject {:?}", subject.as_str())),
        // The registry would ignore the same request again, so waiting would only delay the deletion.
        Err(failure) if failure.reason == Reason::NotHeld => Err(DeletionError::Keep(failure.to_string())),
        Err(failure) => Err(failure.into()),
    }
}

/// Whether deleting the resource would tighten the level, or end LENIENT. `applied` is from its status.
pub fn has_level_to_restore(config: &SubjectConfig, applied: Option<AppliedSettings>, env: &Env) -> bool {
    let Some(applied) = applied else { return false };
    let would_tighten = |registry: &SchemaRegistry| {
        let global = registry.status.as_ref().and_then(|status| status.compatibility);
        let is_ours = applied.earlier_level.is_some() || registry.spec.resets_removed_settings();
        let earlier = applied.earlier_own_level().or(global).or(applied.earlier_level).filter(|_| is_ours);
        let is_inherited = applied.earlier_own_level().is_none();
        // A subject's own NONE would outlast a temporary NONE that it inherits.
        let is_loosened = earlier.is_some_and(|earlier| {
            applied.levels().any(|level| level.is_weaker_than(earlier) || (level == Level::None && is_inherited))
        });
        (is_loosened || applied.lenient == Some(true)) && registry.spec.management == Management::Full
    };
    let registry = key_of(config).registry(&config.spec.registry_ref);
    // A namespace's resources are deleted in any order.
    let by_deleted_registry =
        || env.connections.retired(&registry).map(|(connection, _)| would_tighten(&connection.resource));
    config.spec.deletion_policy.is_none()
        && env.with_registry(&registry, would_tighten).or_else(by_deleted_registry) == Some(true)
}

/// Restores the earlier level of a SubjectConfig that is being deleted. Returns the event message, if it wrote.
pub async fn restore_level(
    config: &SubjectConfig,
    env: &Arc<Env>,
    state: &mut ObjectState<ConfigState>,
) -> Result<Option<String>, DeletionError> {
    let status = config.status.as_ref();
    let Some(Ok(subject)) = status.and_then(|status| status.subject.as_deref()).map(Subject::parse) else {
        return Ok(None);
    };
    let (session, mut writer, _guard) = match open_as_owner(env, config, &subject, state.deleting_since).await {
        // Another SubjectConfig takes over, or this one may not write.
        Err(DeletionError::Keep(_)) => return Ok(None),
        // Nobody has asked for this finalizer, so it waits for no person.
        Err(DeletionError::Blocked(why) | DeletionError::Unable(why)) => {
            return Err(DeletionError::Keep(format!("{why}, so the subject keeps its looser level")));
        }
        opened => opened?,
    };
    let record = Record { removal: Removal::Deletion, ..record_of(config, status, &subject, &session) };
    let task = Task::of_removal(&session, SettingsScope::Subject(&subject), record);
    let tracker = &mut state.own.settings;
    match task.converge(task.assess(tracker).await?, &mut writer, tracker).await {
        Ok(()) => {}
        // Neither ends by waiting.
        Err(failure) if matches!(failure.reason, Reason::NotHeld | Reason::RegistryReadOnly) => {
            return Err(DeletionError::Keep(failure.to_string()));
        }
        Err(failure) => return Err(failure.into()),
    }
    // The finalizer may go on waiting for a late write, and reports this afterwards.
    state.own.restored_level = tracker.last_level_write().map(|write| write.change).or(state.own.restored_level);
    let describe =
        |change: LevelChange| format!("reset the level of {} from {} to {}", task.scope, change.from, change.to);
    Ok(state.own.restored_level.map(describe))
}
