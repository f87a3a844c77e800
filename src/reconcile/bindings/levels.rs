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
    /// The declared global level, for a subject that has no level of its own to rely on.
    Global,
    /// Nothing declares a level, and the registry's is NONE or unknown.
    Assumed,
    /// The access rules of this registry resource would not let the resource set the NONE that it declares.
    Floor(ObjectKey),
    /// The level in force is no longer declared, and has replaced this one, which has another direction.
    Earlier,
}

impl std::fmt::Display for Declarer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Declarer::Schema => f.write_str("spec.compatibility"),
            Declarer::Global => f.write_str("the declared global level"),
            Declarer::Floor(registry) => write!(f, "{}, which does not allow NONE here,", registry_name(registry)),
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

/// A subject's level in the registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistryLevel {
    /// It is known to be the subject's own, and is not our copy of an inherited one.
    Own(Level),
    Inherited(Level),
    Unknown,
}

/// What else decides which levels a change must pass.
pub struct LevelContext<'a> {
    pub in_registry: RegistryLevel,
    /// The declared global level, whether or not the registry has it.
    pub global: Option<Level>,
    /// The levels that stay binding if the subject's level is declared as NONE.
    pub floors: &'a [(Level, Declarer)],
    pub is_disposable: bool,
}

impl DeclaredLevels {
    /// The levels that a change must pass besides the declared ones and the registry's. None of them is written.
    pub fn further_levels(&self, context: &LevelContext<'_>) -> Vec<(Level, Declarer)> {
        let LevelContext { in_registry, global, floors, is_disposable } = *context;
        match &self.written {
            Some((Level::None, _)) if !is_disposable => return floors.to_vec(),
            None if self.required.is_empty() => {}
            _ => return Vec::new(),
        }
        match (in_registry, global) {
            (RegistryLevel::Own(level), _) if level != Level::None || is_disposable => Vec::new(),
            (_, Some(global)) => vec![(global, Declarer::Global)],
            (RegistryLevel::Inherited(level), None) if level != Level::None => Vec::new(),
            (_, None) if is_disposable => Vec::new(),
            (_, None) => vec![(Level::Backward, Declarer::Assumed)],
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::ConfigRole::*;
    use super::RegistryLevel::{Inherited, Own};
    use super::*;
    use crate::api::Level::{Backward, Forward, Full};

    const NONE: Level = Level::None;

    /// The access rules have the floor FORWARD.
    #[rstest]
    #[case::declared(Some(Backward), Own(NONE), Some(Full), false, None)]
    #[case::declared_none_without_the_right(Some(NONE), Own(NONE), Some(Full), false, Some(Forward))]
    #[case::own_level(None, Own(Backward), Some(Full), false, None)]
    #[case::own_none(None, Own(NONE), Some(Full), false, Some(Full))]
    #[case::own_none_without_a_global_level(None, Own(NONE), None, false, Some(Backward))]
    #[case::global_level_is_not_set(None, Inherited(Backward), Some(Full), false, Some(Full))]
    #[case::inherited(None, Inherited(Forward), None, false, None)]
    #[case::inherited_none(None, Inherited(NONE), None, false, Some(Backward))]
    #[case::declared_global_none(None, Inherited(NONE), Some(NONE), false, Some(NONE))]
    #[case::unreadable(None, RegistryLevel::Unknown, None, false, Some(Backward))]
    #[case::unreadable_with_a_global_level(None, RegistryLevel::Unknown, Some(Full), false, Some(Full))]
    #[case::disposable(None, Inherited(NONE), None, true, None)]
    #[case::disposable_with_own_none(None, Own(NONE), Some(Full), true, None)]
    #[case::disposable_with_declared_none(Some(NONE), Own(NONE), None, true, None)]
    fn further_level_that_a_change_must_pass(
        #[case] declared: Option<Level>,
        #[case] in_registry: RegistryLevel,
        #[case] global: Option<Level>,
        #[case] is_disposable: bool,
        #[case] expected: Option<Level>,
    ) {
        let key = ObjectKey { namespace: "shop".into(), name: "orders".into() };
        let floors = &[(Forward, Declarer::Floor(key.clone()))];
        let context = LevelContext { in_registry, global, floors, is_disposable };

        let further = declared_levels(&key, declared, &[]).further_levels(&context);

        assert_eq!(further.iter().map(|(level, _)| *level).collect::<Vec<_>>(), expected.as_slice());
    }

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
