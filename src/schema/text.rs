//! Why a schema's text cannot be read, and bounds that are checked before any parser sees it.

use crate::api::SchemaType;

/// How deep a schema may nest. Registries fail from 120 (Karapace) to 1,000 (Confluent) levels.
pub const MAX_DEPTH: usize = 500;

/// Why no registry can take a text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TextError {
    /// Nothing, or only white space: some registries take it and reuse another schema.
    #[error("the schema is blank; write its text in spec.schema, or in the file of spec.schemaFrom")]
    Blank,
    /// Nested deeper than any registry takes.
    #[error("the schema nests deeper than {MAX_DEPTH} levels at line {line}; flatten it or name its parts")]
    TooDeep {
        /// From 1.
        line: usize,
    },
    /// Not JSON, which Avro and JSON Schema are written in.
    #[error("the schema is not JSON: {what} at line {line}, column {column}")]
    NotJson {
        /// What is wrong.
        what: String,
        /// From 1.
        line: usize,
        /// From 1.
        column: usize,
    },
    /// Plainly of another format than it is said to be.
    #[error("this looks like {}; set schemaType to {}", named(.0), .0)]
    OfAnotherType(SchemaType),
    /// A quote or a comment that is not closed.
    #[error("the schema is not Protobuf: the {what} that starts at line {line} does not end")]
    NotClosed {
        /// "string" or "comment".
        what: &'static str,
        /// From 1.
        line: usize,
    },
}

fn named(schema_type: &SchemaType) -> &'static str {
    match schema_type {
        SchemaType::Avro => "Avro",
        SchemaType::Json => "JSON Schema",
        SchemaType::Protobuf => "Protobuf",
    }
}

/// Refuses a text that is blank.
pub(super) fn refuse_blank(text: &str) -> Result<(), TextError> {
    if text.trim().is_empty() { Err(TextError::Blank) } else { Ok(()) }
}
