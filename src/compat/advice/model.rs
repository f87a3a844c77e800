//! Advice, and the change that it is about.

use super::code::Code;
use crate::api::Level;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{Policy, Profile};

/// A warning that does not affect the verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// The kind of advice.
    pub code: Code,
    /// The path in the registry's notation. Empty for the whole subject.
    pub path: String,
    /// The risk, in one line.
    pub message: String,
    /// The suggested action, if there is one.
    pub remedy: Option<String>,
}

/// A change to advise about.
#[derive(Clone, Copy, Debug)]
pub struct Change<'a> {
    /// The schema before.
    pub old: &'a Parsed,
    /// The schema after.
    pub new: &'a Parsed,
    /// The name of `old` in messages, such as `version 3`.
    pub old_name: &'a str,
    /// The effective level.
    pub level: Level,
    /// The registry's rules.
    pub profile: &'a Profile,
    /// The registry's policy.
    pub policy: Policy,
    /// Whether this is a key schema.
    pub is_key: bool,
}

/// The advice for a change.
#[derive(Clone, Debug, Default)]
pub struct Advised {
    /// The warnings.
    pub advice: Vec<Advice>,
    /// The upgrade order, independent of the level. None if a direction could not be compared.
    pub order: Option<UpgradeOrder>,
}

impl Change<'_> {
    /// Whether the level guarantees a direction. NONE is treated as BACKWARD.
    pub(crate) fn promises(&self, direction: Direction) -> bool {
        match self.level {
            Level::None => direction == Direction::Backward,
            level => directions(level).contains(&direction),
        }
    }

    /// The reader and the writer of a direction.
    pub(crate) fn sides(&self, direction: Direction) -> (&Parsed, &Parsed) {
        match direction {
            Direction::Backward => (self.new, self.old),
            Direction::Forward => (self.old, self.new),
        }
    }
}
