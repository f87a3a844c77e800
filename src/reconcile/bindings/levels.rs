//! Which declared level is written to the registry, and which others a change must pass as well.
//!
//! A compatibility level can be declared in a Schema's `spec.compatibility` and in SubjectConfigs, but the registry
//! stores only one for a subject. The SubjectConfig that owns the subject takes precedence over the Schema.

use crate::api::Level;
use crate::reconcile::{ObjectKey, registry_name};

/// The `levelSource` in a Schema's status for a level from `spec.levels`.
pub const REGISTRY_LEVELS: &str = "RegistryLevels";

/// Where a level is declared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Declarer {
    Schema,
    Config(ObjectKey),
    /// An entry of a registry resource's `spec.levels`.
    Entry {
        registry: ObjectKey,
        index: usize,
    },
    /// Nothing declares a level, and the registry has none.
    Assumed,
    /// The level in force is no longer declared, and has replaced this one, which has another direction.
    Earlier,
}

impl std::fmt::Display for Declarer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Declarer::Schema => f.write_str("spec.compatibility"),
            Declarer::Assumed => f.write_str("a subject for which no level is declared"),
            Declarer::Earlier => f.write_str("the subject's earlier level"),
            Declarer::Config(key) => write!(f, "SubjectConfig \"{}/{}\"", key.namespace, key.name),
            Declarer::Entry { registry, index } => write!(f, "spec.levels[{index}] of {}", registry_name(registry)),
        }
    }
}

/// The level of a SubjectConfig for a Schema's subject and registry.
pub struct ConfigLevel {
    pub key: ObjectKey,
    pub level: Level,
    pub standing: ConfigRole,
}

/// Whether a SubjectConfig owns its subject. Of several for one subject, the oldest does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigRole {
    /// It owns the subject.
    Owner,
    /// Another SubjectConfig owns the subject.
    Rival,
    /// The command line cannot tell from the manifests whether it applies. It can only make the check stricter.
    Unknown,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct DeclaredLevels {
    /// The level that the registry gets. None if the subject keeps or inherits its level.
    pub written: Option<(Level, Declarer)>,
    /// The levels that the registry does not enforce, and that a change must pass too.
    pub required: Vec<(Level, Declarer)>,
}

/// Combines a Schema's `spec.compatibility` with its SubjectConfigs. The Schema can tighten their level, never loosen it.
pub fn declared_levels(schema: &ObjectKey, schema_level: Option<Level>, configs: &[ConfigLevel]) -> DeclaredLevels {
    let declaration = |config: &ConfigLevel| (config.level, Declarer::Config(config.key.clone()));
    let of_owners = configs.iter().filter(|config| config.standing == ConfigRole::Owner).map(declaration);
    let mut by_precedence = of_owners.chain(schema_level.map(|level| (level, Declarer::Schema)));
    let written = by_precedence.next();

    let only_tightening = configs.iter().filter(|config| match config.standing {
        ConfigRole::Owner => false,
        // An older SubjectConfig elsewhere must not lift the level that the Schema's own team has declared.
        ConfigRole::Rival => config.key.namespace == schema.namespace,
        ConfigRole::Unknown => true,
    });
    DeclaredLevels { written, required: by_precedence.chain(only_tightening.map(declaration)).collect() }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::ConfigRole::*;
    use super::*;
    use crate::api::Level::{Forward, Full};

    #[rstest]
    #[case::nothing(None, None, None, &[])]
    #[case::own(Some(Forward), None, Some(Forward), &[])]
    #[case::owner_outranks_the_schema(Some(Forward), Some(("platform", Owner)), Some(Full), &[Forward])]
    #[case::rival_of_the_own_team(None, Some(("shop", Rival)), None, &[Full])]
    #[case::rival_of_another_team(None, Some(("platform", Rival)), None, &[])]
    #[case::unknown_only_tightens(Some(Forward), Some(("platform", Unknown)), Some(Forward), &[Full])]
    fn levels_beside_a_subject_config_with_full(
        #[case] own: Option<Level>,
        #[case] config: Option<(&str, ConfigRole)>,
        #[case] written: Option<Level>,
        #[case] required: &[Level],
    ) {
        let orders = |namespace: &str| ObjectKey { namespace: namespace.into(), name: "orders".into() };
        let config = config.map(|(namespace, standing)| ConfigLevel { key: orders(namespace), level: Full, standing });

        let declared = declared_levels(&orders("shop"), own, config.as_slice());

        assert_eq!(declared.written.map(|(level, _)| level), written);
        assert_eq!(declared.required.iter().map(|(level, _)| *level).collect::<Vec<_>>(), required);
    }
}
