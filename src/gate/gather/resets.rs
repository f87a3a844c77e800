//! Plans or writes the resets of the settings that the change no longer declares.

use std::sync::Arc;

use super::manifests::add_registry;
use crate::gate::facts::settings::{Reset, ResetEffect};
use crate::gate::facts::unit::Command;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{Removal, Resets, connect_only, only_level, reset, reset_entries};
use crate::reconcile::{Connection, Env, ObjectKey, RegistryFailure, RunSettings};
use crate::registry::admin::{MODE, SettingsScope};
use crate::repository::coverage::other_rules::declarations_for;
use crate::repository::past::removed_settings::{RemovedFrom, RemovedSetting};
use crate::repository::past::revision::Revision;
use crate::schema::Subject;

/// Reads the registry, and lets later plans on `remote` assume the result.
pub async fn plan(
    removed: Vec<RemovedSetting>,
    head: &Revision,
    remote: &mut RegistryConnection,
    command: Command,
) -> Result<Vec<Reset>, RegistryFailure> {
    let mut resets: Vec<_> = removed.into_iter().map(Reset::predicted).collect();
    for Reset { setting, effect } in &mut resets {
        let mut planned = ResetEffect::default();
        match carry_out(setting, head, remote, RunSettings::DRY_RUN, command, &mut planned).await {
            Ok(()) => *effect = planned,
            Err(failure) if stops_the_command(&failure, setting.record.resets, command) => return Err(failure),
            // An account that may not read settings has not written them.
            Err(_) if command == Command::Apply => effect.changes.clear(),
            // A pull request's account may not read settings. The prediction stands.
            Err(_) => {}
        }
        Arc::make_mut(&mut remote.levels).resets.extend(effect.writes.iter().cloned());
    }
    Ok(resets)
}

/// Whether a command must not go on without the plan of a reset. `resets` says which writes that reset may make.
fn stops_the_command(failure: &RegistryFailure, resets: Resets, command: Command) -> bool {
    match resets {
        // The plan would only have improved a warning.
        Resets::Nothing => false,
        // The user has asked for these writes with `resetRemovedSettings`.
        Resets::All if command == Command::Apply => true,
        // An outage must not leave a looser setting in force.
        Resets::All | Resets::Recorded | Resets::Tightening => !failure.is_denial(),
    }
}

/// Carries the plan out, and adds what it has done to `done`, also before a failure.
pub async fn write(
    planned: Vec<Reset>,
    head: &Revision,
    remote: &RegistryConnection,
    done: &mut Vec<Reset>,
) -> Result<(), RegistryFailure> {
    for Reset { setting, effect } in planned {
        let mut written = ResetEffect::default();
        if !effect.writes.is_empty()
            && let Err(failure) =
                carry_out(&setting, head, remote, RunSettings::APPLY, Command::Apply, &mut written).await
        {
            done.push(Reset { setting, effect: written });
            return Err(failure);
        }
        done.push(Reset { setting, effect });
    }
    Ok(())
}

/// Drops the writes that a rejected run must not make, and returns a note if there were any.
pub fn withhold(resets: &mut [Reset], keeps_tightenings: bool) -> Option<String> {
    let mut note = None;
    for Reset { effect, .. } in resets.iter_mut().filter(|reset| !reset.effect.writes.is_empty()) {
        if !keeps_tightenings || effect.writes.iter().any(|(_, settings)| settings.contains_key(MODE)) {
            *effect =
                ResetEffect { advice: std::mem::take(&mut effect.advice), is_certain: true, ..ResetEffect::default() };
            note = Some("the level or mode that is no longer declared stays in force until a run passes".to_owned());
        }
    }
    note
}

/// Connects to the registry of the resource `key`. `resets_all` replaces its `resetRemovedSettings`.
pub async fn connect(
    key: &ObjectKey,
    resets_all: bool,
    head: &Revision,
    remote: &RegistryConnection,
    run: RunSettings,
) -> Result<(Arc<Connection>, Arc<Env>), RegistryFailure> {
    let declared = head
        .inventory
        .resources
        .iter()
        .filter(|resource| resource.key == *key)
        .find_map(|resource| resource.registry());
    let mut spec = declared.unwrap_or(&remote.session.connection.resource).spec.clone();
    spec.reset_removed_settings = Some(resets_all);
    let mut registries = Vec::new();
    add_registry(&mut registries, key, &spec, remote);
    connect_only(key, &registries, &remote.secrets, &remote.levels, remote.answers.clone(), run).await
}

/// Fills in `effect`, which keeps what was done before a failure.
async fn carry_out(
    setting: &RemovedSetting,
    head: &Revision,
    remote: &RegistryConnection,
    run: RunSettings,
    command: Command,
    effect: &mut ResetEffect,
) -> Result<(), RegistryFailure> {
    let resets_all = setting.record.resets == Resets::All;
    let (connection, env) = connect(&setting.registry, resets_all, head, remote, run).await?;

    effect.is_certain = true;
    if let RemovedFrom::Entries(entries) = &setting.scope {
        let declared = declarations_for(&setting.resource, &head.sets[0].catalog);
        let is_declared = |subject: &str| declared.contains_key(subject) || remote.levels.may_declare_level_of(subject);
        let result = reset_entries(&connection, &env, entries, setting.record.resets, is_declared).await?;
        for (subject, change) in result.resets {
            effect.changes.push(format!("~ {subject}: {} -> {}", change.from, change.to));
            effect.writes.push((Some(subject), only_level(change.to)));
        }
        effect.advice = result.advice;
        return result.failure.map_or(Ok(()), Err);
    }

    let subject = setting.subject();
    let result = reset(&connection, &env, subject.as_ref(), setting.record.clone()).await?;
    let scope = subject.as_ref().map_or("global", Subject::as_str);
    effect.doubt_about_level = subject
        .as_ref()
        .zip(result.level_change)
        .and_then(|(subject, change)| change.warning_without_record(&SettingsScope::Subject(subject).to_string()));
    effect.changes = result
        .settings
        .iter()
        .map(|(name, value)| format!("~ {scope}: {name} -> {}", value.as_str().unwrap_or("inherited")))
        .collect();
    effect
        .writes
        .extend((!result.settings.is_empty()).then(|| (subject.map(|subject| subject.to_string()), result.settings)));
    // The operator has the earlier level in its status, so with `resetRemovedSettings` it also resets a stricter one.
    let is_left_to_operator =
        setting.registry_resets == Some(true) && command != Command::Apply && setting.record.removal == Removal::Edit;
    let shown = result.retained.into_iter().filter(|retained| retained.is_warning || !is_left_to_operator);
    effect.advice = shown.map(|retained| retained.advice).collect();
    Ok(())
}
