//! Tells a scope's own level from one that it inherits.
//!
//! Confluent fills a config that has no level with the server's default. Where scopes are merged, that level is not in
//! force: only the answer with `defaultToGlobal=true` is.

use super::admin::{LEVEL, Section, SettingsScope, level_of, section_in};
use super::client::Client;
use super::config::{EFFECTIVE, level_in};
use super::error::RegistryError;
use super::products::Merging;
use super::wire::Settings;
use crate::api::Level;

/// What a Confluent reports for a missing level, unless its server has another default.
pub const FILLED_LEVEL: Level = Level::Backward;

/// A scope's own config.
#[derive(Clone, Debug, PartialEq)]
pub struct OwnConfig {
    /// Empty if it has none. A level that may be its own is included.
    pub settings: Settings,
    pub level: OwnLevel,
    /// The config in force, if it had to be read.
    pub in_force: Option<Settings>,
    /// The level of the wider scope on which `level` rests.
    wider: Option<Level>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OwnLevel {
    Set(Level),
    Inherited,
    /// [`FILLED_LEVEL`] is in force, and the registry would answer alike if it were set and if it were inherited.
    Unknown,
}

/// What the registry has answered about one scope.
struct Answers {
    merging: Merging,
    is_global: bool,
    reported: Settings,
    in_force: Option<Settings>,
    /// The level of the scope that it inherits from, if that is known.
    wider: Option<Level>,
}

impl Answers {
    fn into_config(self) -> OwnConfig {
        let Answers { merging, is_global, reported: mut settings, in_force, wider } = self;
        let Some(reported) = level_of(&settings) else {
            return OwnConfig { settings, level: OwnLevel::Inherited, in_force, wider };
        };
        let differs = in_force.as_ref().is_some_and(|in_force| *in_force != settings);
        let level = if differs && merging == Merging::Never {
            // A global scope without a config answers with the server's default.
            settings.clear();
            OwnLevel::Inherited
        } else if in_force.as_ref().is_some_and(|in_force| level_of(in_force) != Some(reported)) {
            settings.remove(LEVEL);
            OwnLevel::Inherited
        } else {
            // A subject's config with nothing but a level was written for that level. Under a wider scope that was not
            // read, the level counts as its own too: that can pin it, and never drops it.
            let may_be_filled = if is_global { differs } else { settings.len() > 1 && wider == Some(reported) };
            if reported == FILLED_LEVEL && may_be_filled && merging != Merging::Never {
                OwnLevel::Unknown
            } else {
                OwnLevel::Set(reported)
            }
        };
        OwnConfig { settings, level, in_force, wider }
    }
}

impl OwnConfig {
    /// A config that has this level and nothing else.
    pub fn with_level(level: Level) -> OwnConfig {
        let settings = Settings::from([(LEVEL.to_owned(), level.to_string().into())]);
        OwnConfig { in_force: Some(settings.clone()), settings, level: OwnLevel::Set(level), wider: None }
    }

    /// The level in force, unless it is just that of the wider scope.
    pub fn level_in_force(&self) -> Option<Level> {
        level_of(self.in_force.as_ref().unwrap_or(&self.settings))
    }

    /// Whether this read still shows the scope's own level if the wider scope turns out to have the level `wider`.
    pub fn holds_under(&self, wider: Option<Level>) -> bool {
        let may_be_filled = level_of(&self.settings) == Some(FILLED_LEVEL) && self.settings.len() > 1;
        self.wider == wider || self.settings.is_empty() || (self.in_force.is_some() && !may_be_filled)
    }
}

impl Client {
    /// Completes the read of a scope's config. `reported` is the answer without `defaultToGlobal`, and `wider` is the level
    /// of the scope above, if that is known. Asks again only if `reported` may not be in force.
    pub(crate) async fn own_config(
        &self,
        scope: SettingsScope<'_>,
        reported: Settings,
        wider: Option<Level>,
    ) -> Result<OwnConfig, RegistryError> {
        let merging = self.dialect().quirks.merging;
        let is_global = matches!(scope, SettingsScope::Global);
        let may_differ = if is_global {
            !self.lacks_contexts()
        } else {
            merging != Merging::Never && !reported.is_empty() && level_of(&reported) != wider
        };
        let in_force = if may_differ { self.config_in_force(scope).await? } else { None };
        Ok(Answers { merging, is_global, reported, in_force, wider }.into_config())
    }

    /// None if the registry has no config for the scope, not even an inherited one.
    async fn config_in_force(&self, scope: SettingsScope<'_>) -> Result<Option<Settings>, RegistryError> {
        let reply = self.settings_request("GET", Section::Config, scope, EFFECTIVE, None).await?;
        if reply.is_not_found() {
            return Ok(None);
        }
        // A level that we do not know must not pass for an inherited one.
        level_in(&reply)?;
        section_in(&reply).map(Some)
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, from_value, json};

    use super::Merging::{Always, Never};
    use super::OwnLevel::{Inherited, Set, Unknown};
    use super::*;
    use crate::api::Level::{Backward, Full};

    fn normalizing(level: &str) -> Value {
        json!({"compatibility": level, "normalize": true})
    }

    fn only(level: &str) -> Value {
        json!({"compatibility": level})
    }

    fn config(merging: Merging, is_global: bool, reported: Value, in_force: Value, wider: Option<Level>) -> OwnConfig {
        let reported = from_value(reported).unwrap();
        Answers { merging, is_global, reported, in_force: from_value(in_force).unwrap(), wider }.into_config()
    }

    #[rstest]
    #[case::no_config(Always, json!({}), json!(null), Some(Full), Inherited)]
    #[case::filled(Always, normalizing("BACKWARD"), normalizing("FULL"), Some(Full), Inherited)]
    #[case::filled_by_a_hidden_release(Merging::Unknown, normalizing("BACKWARD"), normalizing("NONE"), None, Inherited)]
    #[case::filled_with_another_default(Always, normalizing("FULL"), normalizing("NONE"), Some(Level::None), Inherited)]
    #[case::emptied_config(Always, only("BACKWARD"), only("FULL"), Some(Full), Inherited)]
    #[case::other_than_the_wider(Always, normalizing("BACKWARD"), normalizing("BACKWARD"), Some(Full), Set(Backward))]
    #[case::equal_to_the_wider(Always, normalizing("FULL"), json!(null), Some(Full), Set(Full))]
    #[case::nothing_but_a_level(Always, only("BACKWARD"), json!(null), Some(Backward), Set(Backward))]
    #[case::all_backward(Always, normalizing("BACKWARD"), json!(null), Some(Backward), Unknown)]
    #[case::wider_is_hidden(Always, normalizing("BACKWARD"), normalizing("BACKWARD"), None, Set(Backward))]
    #[case::older_release(Never, normalizing("BACKWARD"), json!(null), Some(Backward), Set(Backward))]
    fn own_level_of_a_subject(
        #[case] merging: Merging,
        #[case] reported: Value,
        #[case] in_force: Value,
        #[case] wider: Option<Level>,
        #[case] expected: OwnLevel,
    ) {
        let found = config(merging, false, reported, in_force, wider);
        assert_eq!((found.level, found.settings.contains_key(LEVEL)), (expected, expected != Inherited));
    }

    #[rstest]
    #[case::default_or_set(Always, only("BACKWARD"), only("BACKWARD"), Set(Backward), 1)]
    #[case::inherits_its_level(Always, only("BACKWARD"), only("FULL"), Inherited, 0)]
    #[case::inherits_another_setting(Always, only("FULL"), normalizing("FULL"), Set(Full), 1)]
    #[case::may_have_no_config(Always, only("BACKWARD"), normalizing("BACKWARD"), Unknown, 1)]
    #[case::older_release_has_no_config(Never, only("BACKWARD"), normalizing("BACKWARD"), Inherited, 0)]
    fn own_level_of_the_global_scope(
        #[case] merging: Merging,
        #[case] reported: Value,
        #[case] in_force: Value,
        #[case] expected: OwnLevel,
        #[case] settings: usize,
    ) {
        let found = config(merging, true, reported, in_force, None);
        assert_eq!((found.level, found.settings.len()), (expected, settings));
    }
}
