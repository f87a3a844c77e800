//! A scope's own and inherited settings, and how they are read.
//!
//! Confluent takes a whole config from the narrowest scope that has one: the subject, then its context or else the
//! global scope, then `:.__GLOBAL:`. A config without a level has the server's default level, not its parent's.

use serde_json::Value;

use crate::api::{Level, Mode, Reason};
use crate::reconcile::{Connection, Result, Session};
use crate::registry::admin::{LEVEL, MODE, Section, SettingsScope, level_of, mode_of};
use crate::registry::contract::normalized;
use crate::registry::settings::{INHERITABLE, Settings};
use crate::registry::{GlobalSettings, LevelInForce, LevelSource};
use crate::schema::Subject;

/// The settings of one scope, as read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FoundSettings {
    /// Its own config, including the level. None if it has none.
    pub own: Option<Settings>,
    /// The config that it would inherit. None if that cannot be read.
    pub parent: Option<Settings>,
    /// The settings that a dry run would write to the parent first.
    pub planned: Settings,
    pub own_mode: Option<Mode>,
    /// The effective mode, if it was read.
    pub mode: Option<Mode>,
    /// Whether the registry supports config settings other than the level.
    pub has_settings: bool,
    /// Whether the registry enforces modes, such as READONLY.
    pub has_modes: bool,
    /// Whether an unset level is indistinguishable from NONE, as in Apicurio. Deleting the level NONE then does
    /// nothing.
    pub hides_unset: bool,
}

impl FoundSettings {
    /// The config in force.
    pub fn effective(&self) -> Settings {
        self.own.clone().unwrap_or_else(|| self.next_parent())
    }

    /// The parent's config after the planned writes.
    pub fn next_parent(&self) -> Settings {
        let planned = self.planned.iter().filter(|(name, _)| *name != MODE);
        // The planned values come last, so they replace the current ones.
        self.parent.iter().flatten().chain(planned).map(|(name, value)| (name.clone(), value.clone())).collect()
    }

    /// The level in force now, if it is known.
    pub fn level(&self) -> Option<LevelInForce> {
        if let Some(level) = self.own.as_ref().and_then(level_of) {
            return Some(LevelInForce { level, source: LevelSource::Subject, own: Some(level) });
        }
        let level = level_of(self.parent.as_ref()?)?;
        Some(LevelInForce { level, source: LevelSource::Global, own: None })
    }

    pub fn alias(&self) -> Option<&str> {
        self.own.as_ref()?.get("alias")?.as_str().filter(|alias| !alias.is_empty())
    }

    /// Whether the registry applies a setting. Some registries store or echo settings that have no effect.
    pub fn supports(&self, name: &str) -> bool {
        match name {
            LEVEL => true,
            MODE => self.has_modes,
            _ => self.has_settings,
        }
    }
}

/// Reads a scope's config. `known` is a subject's own config, if the caller has just read it.
pub async fn read(session: &Session, scope: SettingsScope<'_>, known: Option<Settings>) -> Result<FoundSettings> {
    let connection = &session.connection;
    let found = FoundSettings {
        has_settings: connection.has_settings(),
        has_modes: connection.capabilities().enforces_mode,
        hides_unset: connection.quirks().unset_level_reads_none,
        ..FoundSettings::default()
    };
    if let SettingsScope::Subject(subject) = scope {
        return with_subject_config(session, subject, known, found).await;
    }
    let (own, parent) = own_or_inherited(connection, Section::Config, scope).await?;
    Ok(FoundSettings { own, parent, ..found })
}

/// Adds a subject's own config, and the one that it would inherit.
async fn with_subject_config(
    session: &Session,
    subject: &Subject,
    known: Option<Settings>,
    mut found: FoundSettings,
) -> Result<FoundSettings> {
    let connection = &session.connection;
    if found.has_settings {
        let own = match known {
            Some(own) => own,
            None => {
                connection.read_settings(Section::Config, SettingsScope::Subject(subject), /* inherit */ false).await?
            }
        };
        if !own.is_empty() {
            found.own = Some(own);
        }
    }

    let mut parent = session.parent_config(subject).await?;
    if parent.is_none() && found.has_settings && found.own.is_none() {
        // An account that may read only its subjects still sees what they inherit.
        parent = connection.inherited(Section::Config, SettingsScope::Subject(subject)).await?;
    }
    found.parent = parent.map(inheritable);

    // Read the level by itself if the registry has no other settings, or if NONE may mean "unset".
    let is_only_none = found.own.as_ref().is_some_and(|own| own.len() == 1 && level_of(own) == Some(Level::None));
    if !found.has_settings || (found.hides_unset && is_only_none) {
        let global = GlobalSettings { level: found.parent.as_ref().and_then(level_of), mode: Mode::Readwrite };
        let level = connection.level(subject, &global).await?;
        found.own = level.and_then(|level| level.own).map(only_level);
        if found.own.is_none()
            && let Some(inherited) = level
        {
            found.parent = Some(only_level(inherited.level));
        }
    }
    Ok(found)
}

/// Adds the scope's own and effective mode. Unless `manages_mode`, a denied read is not an error.
pub async fn with_modes(
    connection: &Connection,
    scope: SettingsScope<'_>,
    found: FoundSettings,
    manages_mode: bool,
) -> Result<FoundSettings> {
    let (own, inherited) = match own_or_inherited(connection, Section::Mode, scope).await {
        // The write itself then reports a read-only scope.
        Err(failure) if failure.reason == Reason::RegistryUnauthorized && !manages_mode => (None, None),
        result => result?,
    };
    let own_mode = own.as_ref().and_then(mode_of);
    let inherited_mode = inherited.as_ref().and_then(mode_of);
    Ok(FoundSettings { own_mode, mode: own_mode.or(mode_of(&found.planned)).or(inherited_mode), ..found })
}

/// Returns `(own, inherited)`, of which at most one is set. A global scope without a config answers with the server's
/// default, as if that were its own. So if the answer differs from the effective config, the scope has none.
async fn own_or_inherited(
    connection: &Connection,
    section: Section,
    scope: SettingsScope<'_>,
) -> Result<(Option<Settings>, Option<Settings>)> {
    let own = connection.read_settings(section, scope, /* inherit */ false).await?;
    let may_inherit = own.is_empty() || (matches!(scope, SettingsScope::Global) && connection.has_contexts());
    let effective = if may_inherit { connection.inherited(section, scope).await? } else { None };
    Ok(match effective {
        Some(effective) if effective != own => (None, Some(inheritable(effective))),
        _ if own.is_empty() => (None, None),
        _ => (Some(own), None),
    })
}

fn inheritable(mut settings: Settings) -> Settings {
    settings.retain(|name, _| [LEVEL, MODE].iter().chain(&INHERITABLE).any(|known| known == name));
    settings
}

pub fn only_level(level: Level) -> Settings {
    Settings::from([(LEVEL.to_owned(), level.to_string().into())])
}

/// The settings in a spec, under the registry's names. An empty string becomes null, which removes the setting.
pub fn declared(spec: &impl serde::Serialize) -> Settings {
    // A spec that is `None` serializes to null, which is not a map and declares nothing.
    let mut all: Settings = serde_json::to_value(spec).and_then(serde_json::from_value).unwrap_or_default();
    all.retain(|name, _| !["registryRef", "subject", "deletionPolicy"].contains(&name.as_str()));
    for value in all.values_mut() {
        if *value == "" {
            *value = Value::Null;
        }
    }
    all
}

/// The desired settings that `actual` does not have.
pub fn differing(desired: &Settings, actual: &Settings) -> Settings {
    let differs =
        |(name, value): &(String, Value)| normalized(value) != actual.get(name).map(normalized).unwrap_or_default();
    desired.clone().into_iter().filter(differs).collect()
}
