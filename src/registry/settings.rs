//! Resolves a subject's effective level and settings, and their source, for each implementation.

use serde_json::Value;

use super::admin::{POLICY, SettingsScope, section_in};
use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::config::{Comparison, EFFECTIVE, LevelInForce, LevelSource, level_in};
use super::error::RegistryError;
use super::own_config::{OwnConfig, OwnLevel};
use super::products::Merging;
use super::reply::Reply;
use super::server_info::GlobalSettings;
use super::subjects::{another, successful};
pub use super::wire::Settings;
use crate::api::Level;
use crate::schema::Subject;

/// Apicurio keeps separate subjects for each value of this header.
pub const GROUP_HEADER: &str = "X-Registry-GroupId";

pub const LENIENT: &str = "LENIENT";
pub const LOGICAL: &str = "LOGICAL";
pub const LOGICAL_V3: &str = "LOGICAL_V3";

/// The settings, besides the level, that a scope without a config inherits.
pub const INHERITABLE: [&str; 10] = [
    "compatibilityGroup",
    "compatibilityPolicy",
    "defaultMetadata",
    "defaultRuleSet",
    "normalize",
    "overrideMetadata",
    "overrideRuleSet",
    "validateFields",
    "validateNewSchemas",
    "validateRules",
];

impl Client {
    /// The level that applies to a subject, and its own config. `global` is a recent result of [`Client::global`].
    ///
    /// `expected` is the level that the caller takes to be the subject's own. If the level in force proves that, the
    /// config is not read. It is then None, unless nothing but that level is in force.
    ///
    /// Fails with [`RegistryError::AnotherSubject`] for an alias, whose own level protects nothing.
    pub async fn level_and_config(
        &self,
        subject: &Subject,
        global: &GlobalSettings,
        expected: Option<Level>,
    ) -> Result<(LevelInForce, Option<OwnConfig>), RegistryError> {
        let wider = if subject.context().is_none() { global.level } else { None };
        if let Some(expected) = expected
            && self.dialect().quirks.merging == Merging::Always
            && wider.is_some_and(|wider| wider != expected)
            && let Some(reply) = self.config_of(subject, EFFECTIVE).await?
            && level_in(&reply)? == expected
        {
            // If nothing else is in force, the subject has nothing else either.
            let (in_force, only_level) = (config_unless_alias(&reply, subject)?, OwnConfig::with_level(expected));
            return Ok((own_level(expected), (in_force == only_level.settings).then_some(only_level)));
        }

        let scope = SettingsScope::Subject(subject);
        let Some(reply) = self.config_of(subject, "").await? else {
            let config = self.own_config(scope, Settings::new(), wider).await?;
            return Ok((self.inherited(subject, global).await?, Some(config)));
        };
        let reported = level_in(&reply)?;
        let config = self.own_config(scope, config_unless_alias(&reply, subject)?, wider).await?;
        let may_be_unset = reported == Level::None && self.dialect().quirks.unset_level_reads_none;
        let level = match config.level {
            OwnLevel::Inherited => global_level(config.level_in_force().unwrap_or(reported)),
            _ if self.dialect().has_native_api() || may_be_unset => {
                self.own_or_default(subject, reported, global).await?
            }
            OwnLevel::Set(level) => own_level(level),
            OwnLevel::Unknown => LevelInForce { own: Some(reported), ..global_level(reported) },
        };
        Ok((level, Some(config)))
    }

    /// The level for a subject without a config. In a context, that is the context's level, which `global` does not
    /// have.
    async fn inherited(&self, subject: &Subject, global: &GlobalSettings) -> Result<LevelInForce, RegistryError> {
        let must_ask = subject.context().is_some() || global.level.is_none();
        let level = if must_ask { self.effective_level(subject).await? } else { None };
        let default = LevelInForce { level: Level::Backward, source: LevelSource::RegistryDefault, own: None };
        Ok(level.or(global.level).map_or(default, global_level))
    }

    /// For a subject without a rule, Apicurio reports NONE or its start-up default as if it were the subject's own.
    async fn own_or_default(
        &self,
        subject: &Subject,
        reported: Level,
        global: &GlobalSettings,
    ) -> Result<LevelInForce, RegistryError> {
        let is_ambiguous = self.dialect().quirks.ignores_default_to_global && reported == Level::None;
        let effective = if is_ambiguous { global.level } else { self.effective_level(subject).await? };
        let Some(effective) = effective else { return self.inherited(subject, global).await };
        Ok(match effective {
            _ if effective != reported => global_level(effective),
            _ if global.level.is_some_and(|global| global != effective) => own_level(effective),
            Level::None => LevelInForce { own: Some(Level::None), ..global_level(Level::None) },
            _ if self.has_apicurio_rule(subject).await? == Some(false) => global_level(effective),
            _ => own_level(effective),
        })
    }

    /// Whether the subject has its own compatibility rule, according to Apicurio's native API. None if that is not
    /// exposed.
    async fn has_apicurio_rule(&self, subject: &Subject) -> Result<Option<bool>, RegistryError> {
        let channel = self.channel()?;
        let group = channel.headers.get(GROUP_HEADER).and_then(|group| group.to_str().ok()).unwrap_or("default");
        let api = self.dialect().listing.native_api;
        // In group-concat mode the subject is `group:artifact`.
        for (group, artifact) in std::iter::once((group, subject.as_str())).chain(subject.as_str().split_once(':')) {
            let reply = self
                .get_native(&format!("{api}/groups/{}/artifacts/{}/rules", segment(group), segment(artifact)))
                .await?;
            if let (200, Ok(rules)) = (reply.status, reply.list::<String>()) {
                return Ok(Some(rules.iter().any(|rule| rule == "COMPATIBILITY")));
            }
        }
        Ok(None)
    }

    async fn effective_level(&self, subject: &Subject) -> Result<Option<Level>, RegistryError> {
        self.config_of(subject, EFFECTIVE).await?.as_ref().map(level_in).transpose()
    }

    /// Reads a subject's config. None if nothing is set: error 40408, or 40401 before Confluent 5.5.6 and for unknown
    /// subjects elsewhere.
    async fn config_of(&self, subject: &Subject, query: &str) -> Result<Option<Reply>, RegistryError> {
        let reply =
            self.get_of(subject, Route::GET_LEVEL, &format!("/config/{}", segment(subject.as_str())), query).await?;
        Ok(Some(reply).filter(|reply| !reply.is_not_found()))
    }

    /// The settings that apply to a subject. Empty if the account may not read them.
    pub async fn effective_settings(&self, subject: &Subject) -> Result<Settings, RegistryError> {
        let reply = if self.has_settings() { self.config_of(subject, EFFECTIVE).await? } else { None };
        reply.filter(|reply| reply.status != 403).as_ref().map_or(Ok(Settings::new()), settings_in)
    }

    /// Whether a config holds more than a level.
    pub(crate) fn has_settings(&self) -> bool {
        self.dialect().quirks.has_settings
    }
}

impl Comparison {
    pub fn of(settings: &Settings) -> Comparison {
        let text = |name| settings.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
        let group = text("compatibilityGroup").map(str::to_owned);
        Comparison { group, ..Comparison::of_policy(text(POLICY).unwrap_or_default()) }
    }

    /// The name of the policy, if it is LENIENT or may include it.
    pub(crate) fn lenient_policy(&self) -> Option<&'static str> {
        self.logical_policy.or(self.is_lenient.then_some(LENIENT))
    }

    pub(crate) fn of_policy(policy: &str) -> Comparison {
        let logical_policy = [LOGICAL, LOGICAL_V3].into_iter().find(|logical| policy.eq_ignore_ascii_case(logical));
        let is_lenient = logical_policy.is_some() || policy.eq_ignore_ascii_case(LENIENT);
        Comparison { is_lenient, logical_policy, group: None }
    }
}

/// The value of a metadata property in the next version: the override, else the latest version's, else the default.
pub fn next_property(settings: &Settings, property: &str, latest: Option<String>) -> Option<String> {
    let of = |metadata| Some(settings.get(metadata)?["properties"][property].as_str()?.to_owned());
    of("overrideMetadata").or(latest).or_else(|| of("defaultMetadata"))
}

fn config_unless_alias(reply: &Reply, subject: &Subject) -> Result<Settings, RegistryError> {
    let config = section_in(reply)?;
    match config.get("alias").and_then(Value::as_str) {
        Some(target) if !target.is_empty() => Err(another(reply, subject, target)),
        _ => Ok(config),
    }
}

fn settings_in(reply: &Reply) -> Result<Settings, RegistryError> {
    let mut settings: Settings = successful(reply)?;
    settings.retain(|name, value| INHERITABLE.contains(&name.as_str()) && !value.is_null());
    Ok(settings)
}

fn own_level(level: Level) -> LevelInForce {
    LevelInForce { level, source: LevelSource::Subject, own: Some(level) }
}

fn global_level(level: Level) -> LevelInForce {
    LevelInForce { level, source: LevelSource::Global, own: None }
}
