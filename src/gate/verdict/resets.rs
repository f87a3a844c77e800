//! Resets the settings that the change no longer declares, or warns that they stay.

use std::rc::Rc;
use std::sync::Arc;

use super::change::{Action, AppliedState};
use super::manifests::add_registry;
use super::preflight::{CheckedResources, empty_entry};
use crate::api::AdviceStatus;
use crate::codes;
use crate::gate::input::options::Command;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::dry_run::loaded::connect_only;
use crate::reconcile::levels::removed::{reset, reset_entries};
use crate::reconcile::settings::{self, Removal, only_level};
use crate::reconcile::{Connection, Env, ObjectKey, RegistryFailure, RunSettings};
use crate::registry::admin::{MODE, SettingsScope};
use crate::registry::settings::Settings;
use crate::repository::coverage::other_rules::declarations_for;
use crate::repository::past::removed_settings::{RemovedFrom, RemovedSetting};
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::Resource;
use crate::schema::Subject;

#[derive(Default)]
pub struct Resets(Vec<(Effect, RemovedSetting)>);

#[derive(Default)]
struct Effect {
    /// The new values, by subject. None stands for the global scope.
    writes: Vec<(Option<String>, Settings)>,
    /// The same as lines of a diff.
    changes: Vec<String>,
    warnings: Vec<AdviceStatus>,
    /// Not part of the plan, where `--fail-on` would keep the looser level in force.
    warning_once_written: Option<AdviceStatus>,
    /// Whether the registry was read, so that the warnings replace those that were predicted.
    is_certain: bool,
}

impl Resets {
    /// Predicts the resets and warnings from the files. The level of a subject with a Schema is left to that Schema's verdict.
    pub fn predict(removed: Vec<RemovedSetting>) -> Resets {
        let effect = |setting: &RemovedSetting| Effect {
            changes: setting.predicted_changes(),
            warnings: setting.predicted_warnings(),
            ..Effect::default()
        };
        Resets(removed.into_iter().map(|setting| (effect(&setting), setting)).collect())
    }

    /// Reads the registry, and lets later plans on `remote` assume the result.
    pub async fn plan(
        removed: Vec<RemovedSetting>,
        head: &Revision,
        remote: &mut RegistryConnection,
        command: Command,
    ) -> Result<Resets, RegistryFailure> {
        let mut resets = Resets::predict(removed);
        for (effect, setting) in &mut resets.0 {
            let mut planned = Effect::default();
            match carry_out(setting, head, remote, RunSettings::DRY_RUN, command, &mut planned).await {
                Ok(()) => *effect = planned,
                Err(failure) if setting.record.resets == settings::Resets::All && command == Command::Apply => {
                    return Err(failure);
                }
                Err(failure) if setting.record.resets != settings::Resets::Nothing && !failure.is_denial() => {
                    return Err(failure);
                }
                // An account that may not read settings has not written them.
                Err(_) if command == Command::Apply => effect.changes.clear(),
                // A pull request's account may not read settings. The prediction stands.
                Err(_) => {}
            }
            Arc::make_mut(&mut remote.levels).resets.extend(effect.writes.iter().cloned());
        }
        Ok(resets)
    }

    /// Carries the plan out, and adds what it has done to `done`, also before a failure.
    pub async fn write(
        self,
        head: &Revision,
        remote: &RegistryConnection,
        done: &mut Resets,
    ) -> Result<(), RegistryFailure> {
        for (planned, setting) in self.0 {
            let mut written = Effect::default();
            if !planned.writes.is_empty()
                && let Err(failure) =
                    carry_out(&setting, head, remote, RunSettings::APPLY, Command::Apply, &mut written).await
            {
                done.0.push((written, setting));
                return Err(failure);
            }
            done.0.push((planned, setting));
        }
        Ok(())
    }

    /// The subjects that are written to. None stands for the global scope.
    pub fn scopes(&self) -> impl Iterator<Item = Option<&str>> {
        self.0.iter().flat_map(|(effect, _)| &effect.writes).map(|(subject, _)| subject.as_deref())
    }

    /// Drops the writes that a rejected run must not make, and returns a note if there were any.
    pub fn withhold(&mut self, keeps_tightenings: bool) -> Option<String> {
        let mut note = None;
        for (effect, _) in self.0.iter_mut().filter(|(effect, _)| !effect.writes.is_empty()) {
            if !keeps_tightenings || effect.writes.iter().any(|(_, settings)| settings.contains_key(MODE)) {
                *effect =
                    Effect { warnings: std::mem::take(&mut effect.warnings), is_certain: true, ..Effect::default() };
                note =
                    Some("the level or mode that is no longer declared stays in force until a run passes".to_owned());
            }
        }
        note
    }

    /// Adds the changes and warnings to the entries. A deleted resource that causes a write gets an entry of its own.
    pub fn report(
        &self,
        head: &Revision,
        checked: &mut CheckedResources,
        removed: &mut CheckedResources,
        is_written: bool,
    ) {
        for (effect, RemovedSetting { resource, needs_global_flag, .. }) in &self.0 {
            let is_same = |(other, _): &(Rc<Resource>, _)| other.kind == resource.kind && other.key == resource.key;
            let is_listed = checked.iter().any(is_same) || (effect.changes.is_empty() && removed.iter().any(is_same));
            if !(is_listed || effect.changes.is_empty() && effect.warnings.is_empty()) {
                checked.push((resource.clone(), empty_entry(&head.sets[0].catalog, resource)));
            }
            let Some((_, entry)) = checked.iter_mut().chain(&mut *removed).find(|pair| is_same(pair)) else { continue };
            entry.findings.retain(|finding| !(effect.is_certain && finding.code == codes::LEVEL_RETAINED));
            for warning in effect.warnings.iter().chain(effect.warning_once_written.iter().filter(|_| is_written)) {
                let hint = if *needs_global_flag { ", or run apply with --global" } else { "" };
                entry.warn(&warning.code, warning.message.clone() + hint, resource.document.locate_field("/spec"));
            }
            effect.changes.iter().for_each(|change| entry.add_write(change.clone()));
            if !effect.changes.is_empty() && matches!(entry.action, Action::Valid | Action::Unchanged) {
                entry.action = Action::Update;
                entry.summary =
                    format!("{} what is no longer declared", if is_written { "reset" } else { "would reset" });
                if is_written {
                    entry.applied.get_or_insert(AppliedState { written: true, version: None, id: None }).written = true;
                }
            }
        }
    }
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
    effect: &mut Effect,
) -> Result<(), RegistryFailure> {
    let resets_all = setting.record.resets == settings::Resets::All;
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
        effect.warnings = result.advice;
        return result.failure.map_or(Ok(()), Err);
    }

    let subject = setting.subject();
    let result = reset(&connection, &env, subject.as_ref(), setting.record.clone()).await?;
    let scope = subject.as_ref().map_or("global", Subject::as_str);
    effect.warning_once_written = subject.as_ref().zip(result.level_change).and_then(|(subject, change)| {
        let message = change.warning_without_record(&SettingsScope::Subject(subject).to_string())?;
        Some(AdviceStatus { code: codes::LEVEL_RESET.to_owned(), message, path: None })
    });
    effect.changes = result
        .settings
        .iter()
        .map(|(name, value)| format!("~ {scope}: {name} -> {}", value.as_str().unwrap_or("inherited")))
        .collect();
    effect
        .writes
        .extend((!result.settings.is_empty()).then(|| (subject.map(|subject| subject.to_string()), result.settings)));
    // With its own record, the operator also resets a stricter level.
    let is_left_to_operator =
        setting.registry_resets == Some(true) && command != Command::Apply && setting.record.removal == Removal::Edit;
    let shown = result.retained.into_iter().filter(|retained| retained.is_warning || !is_left_to_operator);
    effect.warnings = shown.map(|retained| retained.advice).collect();
    Ok(())
}
