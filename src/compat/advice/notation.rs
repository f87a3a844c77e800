//! A compact notation for changes in tests.

use super::model::{Advice, Change};
use super::{of_change, standing};
use crate::api::{Level, SchemaType};
use crate::compat::formats::{self, Parsed};
use crate::compat::model::direction::Direction;
use crate::compat::model::profile::{CONFLUENT_8_3, Policy, Profile};
use crate::schema::Reading;

/// Parses a stored schema.
pub(super) fn read(schema_type: SchemaType, text: &str) -> Parsed {
    formats::read(schema_type, text, &[], Reading::Stored, &CONFLUENT_8_3)
        .unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// A change from version 3, under the default profile.
pub(super) struct Case {
    pub old: Parsed,
    pub new: Parsed,
    pub level: Level,
    pub profile: &'static Profile,
    pub policy: Policy,
    pub is_key: bool,
}

impl Case {
    pub(super) fn of(schema_type: SchemaType, old: &str, new: &str) -> Case {
        let (old, new) = (read(schema_type, old), read(schema_type, new));
        Case { old, new, level: Level::Backward, profile: &CONFLUENT_8_3, policy: Policy::Strict, is_key: false }
    }

    pub(super) fn at(self, level: Level) -> Case {
        Case { level, ..self }
    }

    pub(super) fn change(&self) -> Change<'_> {
        Change {
            old: &self.old,
            new: &self.new,
            old_name: "version 3",
            level: self.level,
            profile: self.profile,
            policy: self.policy,
            is_key: self.is_key,
        }
    }

    pub(super) fn collected(&self) -> Vec<Advice> {
        of_change(&self.change()).advice
    }

    pub(super) fn standing(&self) -> Vec<Advice> {
        standing(&self.change())
    }

    /// Whether the registry lets the change pass in a direction.
    pub(super) fn passes(&self, direction: Direction) -> bool {
        let change = self.change();
        let (reader, writer) = change.sides(direction);
        let all = formats::differences(reader, writer, self.profile, Policy::Strict).unwrap();
        !all.iter().any(|difference| difference.breaks)
    }
}

/// Codes and paths: `Renamed #/M/1, …`.
pub(super) fn places(collected: &[Advice]) -> String {
    let lines: Vec<String> = collected.iter().map(|advice| format!("{} {}", advice.code, advice.path)).collect();
    lines.join(", ")
}
