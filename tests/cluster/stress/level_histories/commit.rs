//! What one commit declares for one subject.

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::harness::Preset;

/// The levels of the histories. Each implies those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    None,
    Backward,
    Full,
    FullTransitive,
}

const LEVELS: [Level; 4] = [Level::None, Level::Backward, Level::Full, Level::FullTransitive];

impl Level {
    pub fn name(self) -> &'static str {
        ["NONE", "BACKWARD", "FULL", "FULL_TRANSITIVE"][self as usize]
    }

    pub fn parse(name: &str) -> Level {
        LEVELS.into_iter().find(|level| level.name() == name).expect(name)
    }
}

/// The ways to declare a level.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Place {
    Schema,
    Config,
    Entry,
    LooseningEntry,
    Global,
}

pub const PLACES: [Place; 5] = [Place::Schema, Place::Config, Place::Entry, Place::LooseningEntry, Place::Global];

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Commit {
    pub schema: Option<Level>,
    /// The level of the SubjectConfig, which exists only while it has one.
    pub config: Option<Level>,
    /// The number in that resource's name.
    pub config_name: usize,
    /// The entry of `spec.levels`, and whether it has `loosen`.
    pub entry: Option<(Level, bool)>,
    pub global: Option<Level>,
    pub preset: Preset,
}

impl Commit {
    pub fn with(mut self, place: Place, level: Option<Level>) -> Commit {
        match place {
            Place::Schema => self.schema = level,
            Place::Config => self.config = level,
            Place::Entry => self.entry = level.map(|level| (level, false)),
            Place::LooseningEntry => self.entry = level.map(|level| (level, true)),
            Place::Global => self.global = level,
        }
        self
    }

    pub fn with_random_level(self, place: Place, lowest: Level, random: &mut Rng) -> Commit {
        self.with(place, random.choice(&LEVELS[lowest as usize..]).copied())
    }

    /// The level that the subject itself must have at least.
    pub fn own_level(self) -> Option<Level> {
        self.config.or(self.schema.max(self.entry.map(|(level, _)| level)))
    }

    /// The level that the subject must have exactly. An entry without `loosen` keeps a stricter one.
    pub fn exact_level(self) -> Option<Level> {
        match self.entry {
            Some((level, false)) if self.config.is_none() && self.schema < Some(level) => None,
            _ => self.own_level(),
        }
    }

    /// The level that a new registry would get from this commit.
    pub fn level(self) -> Level {
        self.own_level().or(self.global).unwrap_or(Level::Backward)
    }

    pub fn config_name(self) -> String {
        format!("level-{}", self.config_name)
    }

    /// Whether it has `resetRemovedSettings`.
    pub fn resets(self) -> bool {
        self.preset == Preset::OptionalKeys
    }

    /// The fields of the Schema's spec, other than its subject and text.
    pub fn schema_fields(self) -> Value {
        self.preset.spec("Schema", level_field(self.schema))
    }

    /// The fields of the registry resource's spec.
    pub fn registry_fields(self, subject: &str) -> Value {
        let mut fields = self.preset.spec("SchemaRegistry", json!({}));
        if let Some((level, loosen)) = self.entry {
            fields["levels"] = json!([{"subjects": [subject], "compatibility": level.name(), "loosen": loosen}]);
        }
        if let Some(level) = self.global {
            fields["global"] = level_field(Some(level));
        }
        fields
    }
}

pub fn level_field(level: Option<Level>) -> Value {
    level.map_or(json!({}), |level| json!({"compatibility": level.name()}))
}
