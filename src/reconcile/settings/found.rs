//! A scope's own and inherited settings, and how they are read.
//!
//! Confluent takes a whole config from the narrowest scope that has one: the subject, then its context or else the
//! global scope, then `:.__GLOBAL:`. A config without a level has the server's default level, not its parent's.

use serde_json::Value;

use crate::api::{Level, Mode, Reason};
use crate::reconcile::{Connection, Result};
use crate::registry::admin::{LEVEL, MODE, Scope, Section, level_of, mode_of};
use crate::registry::contract::normalized;
use crate::registry::settings::{INHERITABLE, Settings};
use crate::registry::{GlobalSettings, LevelInForce, LevelSource};

/// The settings of one scope, as read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Found {
    /// Its own config, including the level. None if it has none.
    pub own: Option<Settings>,
    /// The config that it would inherit. None if that cannot be read.
    pub parent: Option<Settings>,
    /// The settings that a dry run would write to the parent first.
    pub planned: Settings,
    pub own_mode: Option<Mode>,
    /// The effective mode, if it was read.
    pub mode: Option<Mode>,
    pub has_settings: bool,
    pub has_modes: bool,
    /// Whether an unset level is indistinguishable from NONE, as in Apicurio. Deleting the level NONE then does
    /// nothing.
    pub hides_unset: bool,
}

impl Found {
    /// The config in force.
    pub fn effective(&self) -> Settings {
        self.own.clone().unwrap_or_else(|| self.next_parent())
    }

    /// The parent's config after the planned writes.
    pub fn next_parent(&self) -> Settings {
        let planned = self.planned.iter().filter(|(name, _)| *name != MODE);
        self.parent.iter().flatten().chain(planned).map(|(name, value)| (name.clone(), value.clone())).collect()
    }

    /// The level in force now, if it is known.
    pub fn level(&self) -> Option<LevelInForce> {
        let own = self.own.as_ref().and_then(level_of);
        let source = if own.is_some() { LevelSource::Subject } else { LevelSource::Global };
        Some(LevelInForce { level: own.or_else(|| level_of(self.parent.as_ref()?))?, source, own })
    }

    pub fn alias(&self) -> Option<&str> {
        self.own.as_ref()?.get("alias")?.as_str().filter(|alias| !alias.is_empty())
    }

    /// Whether the registry applies a setting. Some registries store or echo settings that have no effect.
    pub fn supports(&self, name: &str) -> bool {
        name == LEVEL || if name == MODE { self.has_modes } else { self.has_settings }
    }
}

/// Reads a scope's config.
pub async fn read(connection: &Connection, scope: Scope<'_>) -> Result<Found> {
    let capabilities = connection.capabilities();
    let (has_settings, hides_unset) = (connection.has_settings(), capabilities.unset_level_reads_none);
    let mut found = Found { has_settings, hides_unset, has_modes: capabilities.enforces_mode, ..Found::default() };
    let Scope::Subject(subject) = scope else {
        (found.own, found.parent) = own_or_inherited(connection, Section::Config, scope).await?;
        return Ok(found);
    };
    if has_settings {
        found.own = Some(connection.read_settings(Section::Config, scope, false).await?).filter(|own| !own.is_empty());
    }
    // An account that may read only its subjects still sees what they inherit.
    let above = subject.context().filter(|_| connection.has_contexts()).map_or(Scope::Global, Scope::Context);
    let above = if has_settings && found.own.is_none() { scope } else { above };
    found.parent = connection.inherited(Section::Config, above).await?.map(inheritable);
    let may_be_unset =
        hides_unset && found.own.as_ref().is_some_and(|own| own.len() == 1 && level_of(own) == Some(Level::None));
    if !has_settings || may_be_unset {
        let global = GlobalSettings { level: found.parent.as_ref().and_then(level_of), mode: Mode::Readwrite };
        let level = connection.level(subject, &global).await?;
        found.own = level.and_then(|level| level.own).map(only_level);
        if let (None, Some(inherited)) = (&found.own, level) {
            found.parent = Some(only_level(inherited.level));
        }
    }
    Ok(found)
}

/// Adds the scope's own and effective mode. Unless `is_managed`, a denied read is not an error.
pub async fn with_modes(connection: &Connection, scope: Scope<'_>, found: Found, is_managed: bool) -> Result<Found> {
    let (own, inherited) = match own_or_inherited(connection, Section::Mode, scope).await {
        // The write itself then reports a read-only scope.
        Err(failure) if failure.reason == Reason::RegistryUnauthorized && !is_managed => (None, None),
        result => result?,
    };
    let [own_mode, inherited] = [own, inherited].map(|settings| mode_of(&settings?));
    Ok(Found { own_mode, mode: own_mode.or(mode_of(&found.planned)).or(inherited), ..found })
}

/// Returns the scope's own settings or else its inherited ones, never both. The global scope returns the server's
/// default if it has no config. That is detected if it differs from the effective config, and is harmless otherwise.
async fn own_or_inherited(
    connection: &Connection,
    section: Section,
    scope: Scope<'_>,
) -> Result<(Option<Settings>, Option<Settings>)> {
    let own = connection.read_settings(section, scope, false).await?;
    let may_inherit = own.is_empty() || (matches!(scope, Scope::Global) && connection.has_contexts());
    let effective = if may_inherit { connection.inherited(section, scope).await? } else { None };
    Ok(match effective {
        Some(effective) if effective != own => (None, Some(inheritable(effective))),
        _ => (Some(own).filter(|own| !own.is_empty()), None),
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
    let mut all: Settings = serde_json::to_value(spec).and_then(serde_json::from_value).unwrap_or_default();
    all.retain(|name, _| !["registryRef", "subject", "deletionPolicy"].contains(&name.as_str()));
    all.values_mut().filter(|value| *value == "").for_each(|value| *value = Value::Null);
    all
}

/// The desired settings that `actual` does not have.
pub fn differing(desired: &Settings, actual: &Settings) -> Settings {
    let differs =
        |(name, value): &(String, Value)| normalized(value) != actual.get(name).map(normalized).unwrap_or_default();
    desired.clone().into_iter().filter(differs).collect()
}
