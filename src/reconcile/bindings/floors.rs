//! The levels below which an access rule without `allow.levels` lets no resource loosen a subject. Pure.

use crate::api::Level;
use crate::reconcile::{ObjectKey, registry_name};

#[derive(Clone, Debug)]
pub struct Floors {
    /// The registry resource that has the rule.
    pub by: ObjectKey,
    /// The level in its `spec.global`.
    pub global: Option<Level>,
    /// The subject's Schemas in other namespaces, each with the level that it declares.
    pub schemas: Vec<(ObjectKey, Option<Level>)>,
}

/// A write of a subject's settings.
#[derive(Clone, Copy)]
pub struct SettingsWrite {
    /// The level in force, if it is known.
    pub from: Option<Level>,
    pub to: Option<Level>,
    /// Whether it adds a `compatibilityGroup`, which lets changes bypass the level.
    pub adds_group: bool,
}

impl Floors {
    /// Why the write is denied. `inherited` is the level of a Schema that declares none.
    pub fn denial(&self, write: SettingsWrite, inherited: Option<Level>) -> Option<String> {
        let to = if write.adds_group { Level::None } else { write.to? };
        if write.from.is_some_and(|from| to.implies(from)) {
            return None;
        }
        let of_global = self.global.map(|level| (level, format!("the global level {level}")));
        let of_schemas = self.schemas.iter().filter_map(|(key, level)| {
            let level = level.or(inherited)?;
            Some((level, format!("the level {level} of Schema {:?}", key.qualified())))
        });
        let (_, floor) = of_global.into_iter().chain(of_schemas).find(|(floor, _)| !to.implies(*floor))?;
        let (value, allowed) = match write.adds_group {
            true => ("compatibilityGroup".to_owned(), Level::None),
            false => (format!("compatibility: {to}"), to),
        };
        Some(format!(
            "{} does not allow {value} for this subject, because it accepts changes that {floor} rejects; remove it, or \
             ask its owner to list {allowed} in allow.levels",
            registry_name(&self.by)
        ))
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::Level::{Backward, Forward, Full, FullTransitive};

    fn write(from: Level, to: Level) -> SettingsWrite {
        SettingsWrite { from: Some(from), to: Some(to), adds_group: false }
    }

    #[rstest]
    #[case::no_floor(None, None, write(Backward, Level::None), false)]
    #[case::below_the_global_level(Some(Backward), None, write(Backward, Level::None), true)]
    #[case::other_direction(Some(Backward), None, write(Backward, Forward), true)]
    #[case::back_to_the_global_level(Some(Backward), None, write(Full, Backward), false)]
    #[case::level_in_force_stays(Some(Full), None, write(Backward, Backward), false)]
    #[case::tightening_below_it(Some(Full), None, write(Level::None, Backward), false)]
    #[case::below_a_schema(None, Some(Some(FullTransitive)), write(FullTransitive, Full), true)]
    #[case::below_what_a_schema_inherits(None, Some(None), write(Backward, Level::None), true)]
    #[case::new_group(Some(Backward), None, SettingsWrite { to: None, adds_group: true, ..write(Full, Full) }, true)]
    fn write_is_denied_if_it_loosens_to_below_a_floor(
        #[case] global: Option<Level>,
        #[case] of_schema: Option<Option<Level>>,
        #[case] write: SettingsWrite,
        #[case] is_denied: bool,
    ) {
        let key = || ObjectKey { namespace: "shop".into(), name: "orders".into() };
        let floors = Floors { by: key(), global, schemas: Vec::from_iter(of_schema.map(|level| (key(), level))) };
        assert_eq!(floors.denial(write, Some(Backward)).is_some(), is_denied);
    }
}
