//! Advice, and the change that it is about.

use super::code::Code;
use crate::api::Level;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{Policy, Profile};

/// One thing worth knowing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// What it is.
    pub code: Code,
    /// Where in the schema, as the registry writes paths of its format. Empty where it is about the whole subject.
    pub path: String,
    /// What is the case: who, what, against what. One line.
    pub message: String,
    /// What to do. One line; none where there is nothing to do but to know.
    pub remedy: Option<String>,
}

/// A change to advise about.
#[derive(Clone, Copy, Debug)]
pub struct Change<'a> {
    /// The schema before.
    pub old: &'a Parsed,
    /// The schema after.
    pub new: &'a Parsed,
    /// What `old` is called: `version 3`, `the old schema`.
    pub old_name: &'a str,
    /// The level in force.
    pub level: Level,
    /// The registry's rules.
    pub profile: &'a Profile,
    /// The registry's policy.
    pub policy: Policy,
    /// Whether messages' keys have this schema: the resource says so, or the subject's name does ([`names_a_key`]).
    pub is_key: bool,
}

/// What there is to know of a change.
#[derive(Clone, Debug, Default)]
pub struct Advised {
    /// What it caused.
    pub advice: Vec<Advice>,
    /// Who is upgraded first for it, whatever the level; none where a direction cannot be told.
    pub order: Option<UpgradeOrder>,
}

impl Change<'_> {
    /// Whether the level in force promises that one side reads the other's data. NONE promises nothing and says nothing
    /// about a change, so that new readers of old data are taken to matter there.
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
