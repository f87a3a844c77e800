//! Why a JSON Schema cannot be read.

use super::uri;
use crate::schema::text::MAX_DEPTH;

/// A JSON Schema that is invalid or unsupported.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseError {
    /// Nothing, or only white space.
    #[error("the schema is blank")]
    Blank,
    /// Not JSON.
    #[error("the schema is not JSON: {expected} at line {line}, column {column}")]
    NotJson {
        /// The syntax error, such as `expected a colon`.
        expected: String,
        /// The line, counting from 1.
        line: usize,
        /// The column, in characters and counting from 1.
        column: usize,
    },
    /// JSON, but the registry cannot load it as a schema.
    #[error("the registry cannot load this schema: {what}, at #{at}")]
    NotASchema {
        /// The problem.
        what: String,
        /// A JSON pointer to it.
        at: String,
    },
    /// A `$ref` names a schema that is neither supplied nor fetchable.
    #[error("the registry cannot load this schema: {name} is not among the schema's references, at #{at}")]
    NotReferred {
        /// The schema that is missing.
        name: String,
        /// A JSON pointer to the `$ref`.
        at: String,
    },
    /// Nested deeper than any registry accepts.
    #[error("the schema nests deeper than {MAX_DEPTH} levels")]
    TooDeep,
    /// The schema expands to too many subschemas.
    #[error("the schema expands to more than {0} subschemas when its references are followed")]
    TooLarge(usize),
    /// Its resolved URIs exceed the size limit.
    #[error("the schema's names have more than {0} bytes once they are resolved against its $id")]
    LongNames(usize),
    /// The schema uses a feature that the engine does not support.
    #[error("schema-registrar cannot check schemas with {0}")]
    NotKnown(&'static str),
    /// The schema refers to a remote one, which only the registry may be able to fetch.
    #[error("the schema refers to {0}, which is not among its references")]
    Elsewhere(String),
}

impl ParseError {
    /// A schema that is not among the references, which a registry may be able to fetch.
    pub(super) fn missing(name: &str) -> ParseError {
        match uri::scheme(name) {
            Some("http" | "https" | "ftp" | "file" | "jar") => ParseError::Elsewhere(name.to_owned()),
            _ => ParseError::NotReferred { name: name.to_owned(), at: String::new() },
        }
    }

    /// Whether the registry rejects the schema too.
    pub fn is_refusal(&self) -> bool {
        !matches!(
            self,
            ParseError::TooDeep
                | ParseError::TooLarge(_)
                | ParseError::LongNames(_)
                | ParseError::NotKnown(_)
                | ParseError::Elsewhere(_)
        )
    }

    /// Whether a reference could define the missing name.
    pub fn is_undefined(&self) -> bool {
        matches!(self, ParseError::NotReferred { .. } | ParseError::Elsewhere(_))
    }

    /// Prefixes the error's pointer with a key.
    pub(super) fn inside(self, key: &str) -> ParseError {
        match self {
            ParseError::NotASchema { what, at } => ParseError::NotASchema { what, at: format!("/{key}{at}") },
            ParseError::NotReferred { name, at } => ParseError::NotReferred { name, at: format!("/{key}{at}") },
            other => other,
        }
    }
}

pub(super) fn wrong(what: &str) -> ParseError {
    ParseError::NotASchema { what: what.to_owned(), at: String::new() }
}
