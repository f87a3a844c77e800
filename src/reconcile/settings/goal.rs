//! The writes that would take a scope from its current settings to a goal. Pure.
//!
//! They depend only on what was read, so an interrupted sequence continues from wherever it stopped.

use serde_json::Value;

use super::inheritance::is_unchanged_copy;
use super::{CopyRecord, FoundSettings, Inheritance, differing, only_level};
use crate::api::Level;
use crate::registry::admin::{LEVEL, MODE, Section, level_of, mode_of};
use crate::registry::contract::normalized;
use crate::registry::settings::Settings;

/// The state that a scope should reach.
#[derive(Clone, Debug)]
pub enum SettingsGoal {
    /// The scope has these settings, and its other effective settings are unchanged. With `CopyRecord`, the others follow
    /// the parent scope.
    Declared(Settings, Option<CopyRecord>),
    /// The scope inherits these settings again, unless another client changed them. The list is
    /// `status.inheritedSettings`.
    Reset(Settings, Vec<String>),
    /// The subject has the level NONE, for the one request of `spec.override`.
    Lowered,
    /// The scope has the level that it had before `spec.override` lowered it to NONE.
    Restored { level: Level, was_inherited: bool },
}

/// One request.
#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    /// Merges settings into a section. Null removes one.
    Set(Section, Settings),
    Remove(Section),
}

/// The pending writes of a scope.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Changes {
    pub config: Option<Step>,
    pub mode: Option<Step>,
    /// The settings that the goal itself changes, as opposed to copies of inherited ones.
    pub requested: Settings,
    /// The declared settings that this registry does not apply.
    pub unsupported: Vec<String>,
    pub inheritance: Option<Inheritance>,
}

impl Changes {
    /// The level in force once the config is written, if that write sets or removes one.
    pub fn next_level(&self, found: &FoundSettings) -> Option<Level> {
        let inherited = || level_of(&found.next_parent());
        match self.config.as_ref()? {
            Step::Set(_, settings) if settings.contains_key(LEVEL) => level_of(settings).or_else(inherited),
            Step::Set(..) => None,
            Step::Remove(_) => inherited(),
        }
    }
}

impl SettingsGoal {
    pub fn is_of_override(&self) -> bool {
        matches!(self, SettingsGoal::Lowered | SettingsGoal::Restored { .. })
    }

    pub fn has_mode(&self) -> bool {
        matches!(self, SettingsGoal::Declared(settings, _) | SettingsGoal::Reset(settings, _) if settings.contains_key(MODE))
    }

    /// Whether it declares, or is to remove, this level of the scope.
    pub fn names_level(&self, level: Level) -> bool {
        match self {
            SettingsGoal::Declared(settings, _) | SettingsGoal::Reset(settings, _) => level_of(settings) == Some(level),
            SettingsGoal::Lowered => false,
            SettingsGoal::Restored { level: saved, was_inherited } => *saved == level && !was_inherited,
        }
    }

    /// The entries of `status.inheritedSettings` that it knows.
    pub fn copies(&self) -> &[String] {
        match self {
            SettingsGoal::Declared(_, Some(CopyRecord { recorded: Some(copies), .. }))
            | SettingsGoal::Reset(_, copies) => copies,
            _ => &[],
        }
    }

    pub fn changes(&self, found: &FoundSettings) -> Changes {
        match self {
            SettingsGoal::Declared(settings, copying) => declare(settings, copying.as_ref(), found),
            SettingsGoal::Reset(settings, copies) => reset(settings, copies, found),
            SettingsGoal::Lowered => declare(&only_level(Level::None), None, found),
            SettingsGoal::Restored { level, was_inherited } => restore(*level, *was_inherited, found),
        }
    }
}

/// Returns the step that writes `settings`, unless there are none.
fn set(section: Section, settings: Settings) -> Option<Step> {
    if settings.is_empty() { None } else { Some(Step::Set(section, settings)) }
}

/// The scope's own settings of both sections.
pub(super) fn own_settings(found: &FoundSettings) -> Settings {
    let mode = found.own_mode.map(|mode| (MODE.to_owned(), mode.to_string().into()));
    found.own.clone().into_iter().flatten().chain(mode).collect()
}

/// The writes that give a scope the declared settings, without changing the others that are in force.
fn declare(settings: &Settings, copying: Option<&CopyRecord>, found: &FoundSettings) -> Changes {
    let (declared, mut unsupported): (Settings, Settings) =
        settings.clone().into_iter().partition(|(name, _)| found.supports(name));
    // Turning off a setting that the registry does not have is not an error.
    unsupported.retain(|_, value| !(normalized(value).is_null() || *value == false || *value == "READWRITE"));
    let requested = differing(&declared, &own_settings(found));
    let (mode, mut config): (Settings, Settings) = requested.clone().into_iter().partition(|(name, _)| name == MODE);

    let needs_config = declared.iter().any(|(name, value)| name != MODE && !normalized(value).is_null());
    let has_copies = found.own.is_some() && copying.is_some_and(|copying| copying.recorded.is_some());
    let inheritance = match copying {
        Some(copying) if needs_config || has_copies => Some(Inheritance::of(found, &declared, copying)),
        _ => None,
    };
    if let Some(inheritance) = &inheritance {
        config.extend(inheritance.changes.clone());
    }

    // Unless scopes are merged, a first config hides all inherited settings, so copy them into the same request.
    if found.own.is_none() && found.has_settings && !found.merges && !config.is_empty() {
        config.extend(found.effective().into_iter().filter(|(name, _)| !declared.contains_key(name)));
    }
    Changes {
        config: set(Section::Config, config),
        mode: set(Section::Mode, mode),
        requested,
        unsupported: unsupported.into_keys().collect(),
        inheritance,
    }
}

/// The writes that make a scope inherit the `declared` settings again.
fn reset(declared: &Settings, copies: &[String], found: &FoundSettings) -> Changes {
    let mut own = own_settings(found);
    let requested = settings_to_reset(declared, &own, found);
    let resets_mode = mode_of(&own).is_some() && requested.contains_key(MODE);
    let mode = if resets_mode { Some(Step::Remove(Section::Mode)) } else { None };

    own.remove(MODE);
    let mut ours = requested.clone();
    ours.remove(MODE);
    let has_foreign_settings =
        own.iter().any(|(name, value)| !ours.contains_key(name) && !is_unchanged_copy(copies, name, value));
    let config = if ours.is_empty() {
        None
    } else if has_foreign_settings {
        // Removing the config would also remove another client's settings.
        set(Section::Config, if found.merges { removal_of(ours.keys()) } else { differing(&ours, &own) })
    } else {
        // BACKWARD is the usual default, in case the parent's level cannot be read.
        Some(remove_config(found, Level::Backward))
    };
    Changes { config, mode, requested, ..Changes::default() }
}

/// The request that makes a scope inherit these settings, where scopes are merged.
pub(super) fn removal_of(names: impl IntoIterator<Item = impl ToString>) -> Settings {
    names.into_iter().map(|name| (name.to_string(), Value::Null)).collect()
}

/// Returns the declared settings that no other client has changed, each with the parent's value or null.
fn settings_to_reset(declared: &Settings, own: &Settings, found: &FoundSettings) -> Settings {
    let parent = found.next_parent();
    let mut changed_by_others = differing(declared, own);
    // The first step of `remove_config` replaces NONE with the parent's level. That change is ours.
    if found.hides_unset && level_of(declared) == Some(Level::None) && level_of(own) == level_of(&parent) {
        changed_by_others.remove(LEVEL);
    }

    own.keys()
        .filter(|name| found.supports(name) && declared.contains_key(*name) && !changed_by_others.contains_key(*name))
        .map(|name| (name.clone(), parent.get(name).cloned().unwrap_or_default()))
        .collect()
}

/// The writes that undo an override. Keeps another client's changes: a level that is neither NONE nor the saved one,
/// and any setting that the parent does not have.
fn restore(saved: Level, was_inherited: bool, found: &FoundSettings) -> Changes {
    let own = found.own.clone().unwrap_or_default();
    let parent = found.parent.as_ref();
    let level = if was_inherited { parent.and_then(level_of).unwrap_or(saved) } else { saved };
    let has_foreign_settings = if found.merges {
        own.keys().any(|name| name != LEVEL)
    } else {
        parent.is_some_and(|parent| differing(&own, parent).keys().any(|name| name != LEVEL))
    };
    let config = match level_of(&own) {
        Some(now) if was_inherited && !has_foreign_settings && [Level::None, saved, level].contains(&now) => {
            Some(remove_config(found, level))
        }
        Some(Level::None) if was_inherited && found.merges => set(Section::Config, removal_of([LEVEL])),
        Some(Level::None) if level != Level::None => set(Section::Config, only_level(level)),
        _ => None,
    };
    Changes { config, requested: only_level(level), ..Changes::default() }
}

/// The next step towards having no config. `assumed` stands in for a parent that cannot be read.
fn remove_config(found: &FoundSettings, assumed: Level) -> Step {
    let inherited = found.parent.as_ref().and_then(level_of).unwrap_or(assumed);
    let own_level = found.own.as_ref().and_then(level_of);
    // Apicurio shows an unset level as NONE, and ignores the deletion of NONE. So another level has to be set first.
    if found.hides_unset && own_level == Some(Level::None) && inherited != Level::None {
        Step::Set(Section::Config, only_level(inherited))
    } else {
        Step::Remove(Section::Config)
    }
}
