//! The result of each parser.

use crate::schema::Version;

/// The limit on violations parsed from one rejection.
pub(super) const MAX_VIOLATIONS: usize = 100;

/// One reason for a rejection.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violation {
    /// The name of the rule, in the registry's or the Avro library's spelling: `READER_FIELD_MISSING_DEFAULT_VALUE`.
    pub rule: Option<String>,
    /// Set if the rule is one of Confluent's for Flink and Iceberg: the policy that its categories suggest.
    pub logical_policy: Option<&'static str>,
    /// The location in the schema, such as `/fields/2` or `#/properties/a`.
    pub path: Option<String>,
    /// The version that the candidate was compared with.
    pub version: Option<Version>,
    /// The registry's sentence: one line, at most 300 characters.
    pub message: String,
}
