//! Schema types, levels and modes, in the registry's spelling.

use std::fmt;
use std::str::FromStr;

use schemars::{JsonSchema, Schema};
use serde::{Deserialize, Serialize};

/// The format of a schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum SchemaType {
    /// Apache Avro.
    #[default]
    Avro,
    /// JSON Schema.
    Json,
    /// Protocol Buffers.
    Protobuf,
}

/// A compatibility level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[schemars(transform = leave_the_description_to_the_field)]
pub enum Level {
    /// Nothing is checked.
    None,
    /// Readers of the new version can read data of the latest.
    Backward,
    /// Readers of the new version can read data of every version.
    BackwardTransitive,
    /// Readers of the latest version can read data of the new one.
    Forward,
    /// Readers of every version can read data of the new one.
    ForwardTransitive,
    /// Both ways, against the latest version.
    Full,
    /// Both ways, against every version.
    FullTransitive,
}

/// Removes an enum's description, which would replace that of an optional field.
pub(super) fn leave_the_description_to_the_field(schema: &mut Schema) {
    schema.remove("description");
}

impl Level {
    /// Every level, in the order in which registries document them.
    pub const ALL: [Level; 7] = [
        Level::None,
        Level::Backward,
        Level::BackwardTransitive,
        Level::Forward,
        Level::ForwardTransitive,
        Level::Full,
        Level::FullTransitive,
    ];

    /// Whether a new version is compared with every live version, not only with the latest.
    pub fn is_transitive(self) -> bool {
        matches!(self, Level::BackwardTransitive | Level::ForwardTransitive | Level::FullTransitive)
    }

    /// The non-transitive level with the same directions.
    pub fn of_latest(self) -> Level {
        match self {
            Level::BackwardTransitive => Level::Backward,
            Level::ForwardTransitive => Level::Forward,
            Level::FullTransitive => Level::Full,
            other => other,
        }
    }

    /// Whether every change that passes this level also passes `other`.
    pub fn implies(self, other: Level) -> bool {
        use Level::{Backward, BackwardTransitive, Forward, ForwardTransitive, Full, FullTransitive};
        let implied: &[Level] = match self {
            FullTransitive => return true,
            Full => &[Backward, Forward],
            BackwardTransitive => &[Backward],
            ForwardTransitive => &[Forward],
            Level::None | Backward | Forward => &[],
        };
        other == Level::None || other == self || implied.contains(&other)
    }

    /// Whether it accepts every change that `other` accepts, and more.
    pub(crate) fn is_weaker_than(self, other: Level) -> bool {
        self != other && other.implies(self)
    }

    fn spelling(self) -> &'static str {
        match self {
            Level::None => "NONE",
            Level::Backward => "BACKWARD",
            Level::BackwardTransitive => "BACKWARD_TRANSITIVE",
            Level::Forward => "FORWARD",
            Level::ForwardTransitive => "FORWARD_TRANSITIVE",
            Level::Full => "FULL",
            Level::FullTransitive => "FULL_TRANSITIVE",
        }
    }
}

/// The write mode of a subject or registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[schemars(transform = leave_the_description_to_the_field)]
pub enum Mode {
    /// Reads and writes are allowed.
    Readwrite,
    /// Writes are rejected.
    Readonly,
    /// Writes are rejected, regardless of the subjects' own modes.
    ReadonlyOverride,
    /// Only writes with an explicit id are accepted, for migrations.
    Import,
    /// Writes go to another registry.
    Forward,
}

impl Mode {
    /// Whether the registry accepts an ordinary new version in this mode.
    pub fn takes_writes(self) -> bool {
        self == Mode::Readwrite
    }

    fn spelling(self) -> &'static str {
        match self {
            Mode::Readwrite => "READWRITE",
            Mode::Readonly => "READONLY",
            Mode::ReadonlyOverride => "READONLY_OVERRIDE",
            Mode::Import => "IMPORT",
            Mode::Forward => "FORWARD",
        }
    }
}

impl SchemaType {
    /// The registry's spelling.
    pub fn spelling(self) -> &'static str {
        match self {
            SchemaType::Avro => "AVRO",
            SchemaType::Json => "JSON",
            SchemaType::Protobuf => "PROTOBUF",
        }
    }
}

impl fmt::Display for SchemaType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.spelling())
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.spelling())
    }
}

impl fmt::Display for Mode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.spelling())
    }
}

/// An unrecognised level, mode or schema type.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{word} is not a {what}")]
pub struct UnknownWord {
    /// What was expected: "compatibility level", "mode" or "schema type".
    pub what: &'static str,
    /// The word that was found.
    pub word: String,
}

impl FromStr for Level {
    type Err = UnknownWord;

    /// Case-insensitive, like registries.
    fn from_str(word: &str) -> Result<Self, UnknownWord> {
        let found = Level::ALL.into_iter().find(|level| level.spelling().eq_ignore_ascii_case(word));
        found.ok_or_else(|| UnknownWord { what: "compatibility level", word: word.to_owned() })
    }
}

impl FromStr for Mode {
    type Err = UnknownWord;

    fn from_str(word: &str) -> Result<Self, UnknownWord> {
        let all = [Mode::Readwrite, Mode::Readonly, Mode::ReadonlyOverride, Mode::Import, Mode::Forward];
        let found = all.into_iter().find(|mode| mode.spelling().eq_ignore_ascii_case(word));
        found.ok_or_else(|| UnknownWord { what: "mode", word: word.to_owned() })
    }
}

impl FromStr for SchemaType {
    type Err = UnknownWord;

    fn from_str(word: &str) -> Result<Self, UnknownWord> {
        let all = [SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf];
        let found = all.into_iter().find(|schema_type| schema_type.spelling() == word);
        found.ok_or_else(|| UnknownWord { what: "schema type", word: word.to_owned() })
    }
}
