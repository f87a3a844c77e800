//! A scope's own and inherited settings, and how they are read.
//!
//! A subject inherits from its context or else the global scope, and those from `:.__GLOBAL:`. Newer releases of Confluent
//! merge these field by field. Older ones take the whole config of the narrowest scope that has one, and give a config
//! without a level the server's default.

use serde_json::Value;

use crate::api::{Level, Mode, Reason};
use crate::reconcile::{Connection, Result, Session};
use crate::registry::admin::{LEVEL, MODE, Section, SettingsScope, level_of, mode_of};
use crate::registry::contract::normalized;
use crate::registry::own_config::{OwnConfig, OwnLevel};
use crate::registry::products::Merging;
use crate::registry::settings::{INHERITABLE, Settings};
use crate::registry::{GlobalSettings, LevelInForce, LevelSource};
use crate::schema::Subject;

/// The settings of one scope, as read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FoundSettings {
    /// Its own config, including the level. None if it has none.
    pub own: Option<Settings>,
    /// Whether the registry does not show if the level is the scope's own. See [`OwnLevel::Unknown`].
    pub is_own_level_unknown: bool,
    /// Whether the scope inherits each setting that its config lacks.
    pub merges: bool,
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
    /// The config in force, after the planned writes to the parent.
    pub fn effective(&self) -> Settings {
        self.over(self.next_parent())
    }

    /// The config in force if the parent has this one.
    pub fn over(&self, parent: Settings) -> Settings {
        match self.own.clone() {
            Some(own) if self.merges => parent.into_iter().chain(own).collect(),
            Some(own) => own,
            None => parent,
        }
    }

    /// Such a config inherits its level, which only a registry that merges scopes allows.
    pub fn has_config_without_level(&self) -> bool {
        self.merges && self.own.as_ref().is_some_and(|own| !own.contains_key(LEVEL))
    }

    /// Takes a level that may be the scope's own for an inherited one.
    pub fn assume_inherited_level(&mut self) {
        let Some(own) = self.own.as_mut().filter(|_| self.is_own_level_unknown) else { return };
        if let Some(level) = own.remove(LEVEL) {
            self.parent.get_or_insert_default().entry(LEVEL.to_owned()).or_insert(level);
        }
        self.own.take_if(|own| own.is_empty());
    }

    fn with_config(mut self, config: OwnConfig) -> FoundSettings {
        // The answer with the inherited settings is newer than a shared read of the parent, and needs no right to it.
        let mut inherited = inheritable(config.in_force.unwrap_or_default());
        inherited.retain(|name, _| !config.settings.contains_key(name));
        if !inherited.is_empty() && (self.merges || config.level == OwnLevel::Inherited) {
            self.parent.get_or_insert_default().extend(inherited);
        }
        self.is_own_level_unknown = config.level == OwnLevel::Unknown;
        if !config.settings.is_empty() {
            // That also shows it of a hidden release.
            self.merges |= config.level == OwnLevel::Inherited;
            self.own = Some(config.settings);
        }
        self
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
pub async fn read(session: &Session, scope: SettingsScope<'_>, known: Option<OwnConfig>) -> Result<FoundSettings> {
    let connection = &session.connection;
    let found = FoundSettings {
        has_settings: connection.has_settings(),
        has_modes: connection.capabilities().enforces_mode,
        hides_unset: connection.quirks().unset_level_reads_none,
        merges: connection.quirks().merging == Merging::Always,
        ..FoundSettings::default()
    };
    if let SettingsScope::Subject(subject) = scope {
        return with_subject_config(session, subject, known, found).await;
    }
    let reported = connection.read_settings(Section::Config, scope, /* inherit */ false).await?;
    if reported.is_empty() {
        let parent = connection.inherited(Section::Config, scope).await?.map(inheritable);
        return Ok(FoundSettings { parent, ..found });
    }
    Ok(found.with_config(connection.own_config(scope, reported, None).await?))
}

/// Adds a subject's own config, and the one that it would inherit.
async fn with_subject_config(
    session: &Session,
    subject: &Subject,
    known: Option<OwnConfig>,
    mut found: FoundSettings,
) -> Result<FoundSettings> {
    let connection = &session.connection;
    let scope = SettingsScope::Subject(subject);
    let reported = match &known {
        _ if !found.has_settings => Settings::new(),
        Some(known) => known.settings.clone(),
        None => connection.read_settings(Section::Config, scope, /* inherit */ false).await?,
    };

    let mut parent = session.parent_config(subject).await?;
    if parent.is_none() && found.has_settings && reported.is_empty() {
        // An account that may read only its subjects still sees what they inherit.
        parent = connection.inherited(Section::Config, scope).await?;
    }
    found.parent = parent.map(inheritable);
    if found.has_settings {
        let wider = found.parent.as_ref().and_then(level_of);
        found = found.with_config(match known {
            Some(known) if known.holds_under(wider) => known,
            _ => connection.own_config(scope, reported, wider).await?,
        });
    }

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
    let (own, inherited) = match own_or_inherited_mode(connection, scope).await {
        // The write itself then reports a read-only scope.
        Err(failure) if failure.reason == Reason::RegistryUnauthorized && !manages_mode => (None, None),
        result => result?,
    };
    let own_mode = own.as_ref().and_then(mode_of);
    let inherited_mode = inherited.as_ref().and_then(mode_of);
    Ok(FoundSettings { own_mode, mode: own_mode.or(mode_of(&found.planned)).or(inherited_mode), ..found })
}

/// Returns `(own, inherited)`, of which at most one is set. A global scope without a mode answers with the server's
/// default, as if that were its own. So if the answer differs from the effective mode, the scope has none.
async fn own_or_inherited_mode(
    connection: &Connection,
    scope: SettingsScope<'_>,
) -> Result<(Option<Settings>, Option<Settings>)> {
    let section = Section::Mode;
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
