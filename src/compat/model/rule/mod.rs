//! The registries' rule names. Match on them exhaustively, so that a new rule cannot be missed.

pub mod avro;
pub mod json;
pub mod protobuf;

use std::fmt;

/// A rule of one of the registry's checkers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// Under any level but NONE a subject keeps its schema type. The name is ours: registries have none for it.
    SchemaTypeChanged,
    /// A rule of the Avro library.
    Avro(avro::Rule),
    /// A rule of Confluent's JSON Schema checker.
    Json(json::Rule),
    /// A rule of Confluent's Protobuf checker.
    Protobuf(protobuf::Rule),
}

impl Rule {
    /// The rule's name as the registry writes it, such as `READER_FIELD_MISSING_DEFAULT_VALUE`.
    pub fn name(self) -> &'static str {
        match self {
            Rule::SchemaTypeChanged => "SCHEMA_TYPE_CHANGED",
            Rule::Avro(rule) => rule.name(),
            Rule::Json(rule) => rule.name(),
            Rule::Protobuf(rule) => rule.name(),
        }
    }

    /// The Avro rule, if it is one.
    pub(crate) fn of_avro(self) -> Option<avro::Rule> {
        match self {
            Rule::Avro(rule) => Some(rule),
            _ => None,
        }
    }

    /// The JSON Schema rule, if it is one.
    pub(crate) fn of_json(self) -> Option<json::Rule> {
        match self {
            Rule::Json(rule) => Some(rule),
            _ => None,
        }
    }

    /// The Protobuf rule, if it is one.
    pub(crate) fn of_protobuf(self) -> Option<protobuf::Rule> {
        match self {
            Rule::Protobuf(rule) => Some(rule),
            _ => None,
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl From<avro::Rule> for Rule {
    fn from(rule: avro::Rule) -> Rule {
        Rule::Avro(rule)
    }
}

impl From<json::Rule> for Rule {
    fn from(rule: json::Rule) -> Rule {
        Rule::Json(rule)
    }
}

impl From<protobuf::Rule> for Rule {
    fn from(rule: protobuf::Rule) -> Rule {
        Rule::Protobuf(rule)
    }
}
