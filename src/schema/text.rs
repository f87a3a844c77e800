//! Errors and limits that apply to schema text of any format.

use crate::api::SchemaType;

/// How deep a schema may nest. Registries fail from 120 (Karapace) to 1,000 (Confluent) levels.
pub const MAX_DEPTH: usize = 500;

/// A text that no registry can use.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TextError {
    /// Empty or only whitespace. Some registries would silently reuse another schema.
    #[error("the schema is blank; write its text in spec.schema, or in the file of spec.schemaFrom")]
    Blank,
    /// Nested deeper than any registry accepts.
    #[error("the schema nests deeper than {MAX_DEPTH} levels at line {line}; flatten it or name its parts")]
    TooDeep {
        /// The line, counting from 1.
        line: usize,
    },
    /// Not JSON, which Avro and JSON Schema are written in.
    #[error("the schema is not JSON: {what} at line {line}, column {column}")]
    NotJson {
        /// The syntax error.
        what: String,
        /// The line, counting from 1.
        line: usize,
        /// The column, counting from 1.
        column: usize,
    },
    /// Clearly in another format than the declared one.
    #[error("this looks like {}; set schemaType to {}", named(.0), .0)]
    OfAnotherType(SchemaType),
    /// A quote or a comment that is not closed.
    #[error("the schema is not Protobuf: unterminated {what} at line {line}")]
    NotClosed {
        /// "string" or "comment".
        what: &'static str,
        /// The line, counting from 1.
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

pub(super) fn reject_blank(text: &str) -> Result<(), TextError> {
    if text.trim().is_empty() { Err(TextError::Blank) } else { Ok(()) }
}
