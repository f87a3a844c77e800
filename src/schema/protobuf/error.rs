//! Why a Protobuf text cannot be compared.

use super::scanner::{NotClosed, Scanner};

/// A Protobuf parse error.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseError {
    /// A syntax error that the registry rejects too.
    #[error("{what} at line {line}, column {column}")]
    Invalid {
        /// The problem.
        what: String,
        /// The line, counting from 1.
        line: usize,
        /// The column, counting from 1.
        column: usize,
    },
    /// A type that neither the text nor its references define. The registry rejects it too.
    #[error("unknown type {name:?} at line {line}, column {column}")]
    Undefined {
        /// The type name as written.
        name: String,
        /// The line, counting from 1.
        line: usize,
        /// The column, counting from 1.
        column: usize,
    },
    /// Unsupported by this parser. The registry may accept it.
    #[error("{what} at line {line}, column {column}")]
    Unsupported {
        /// The unsupported construct.
        what: String,
        /// The line, counting from 1.
        line: usize,
        /// The column, counting from 1.
        column: usize,
    },
    /// An error in a referenced schema.
    #[error("reference {name}: {error}")]
    Reference {
        /// The reference.
        name: String,
        /// The nested error.
        error: Box<ParseError>,
    },
}

impl ParseError {
    /// Whether the registry rejects the text too.
    pub fn is_refusal(&self) -> bool {
        match self {
            ParseError::Invalid { .. } | ParseError::Undefined { .. } => true,
            ParseError::Unsupported { .. } => false,
            ParseError::Reference { error, .. } => error.is_refusal(),
        }
    }

    /// Whether a reference could define the missing name.
    pub fn is_undefined(&self) -> bool {
        match self {
            ParseError::Undefined { .. } => true,
            ParseError::Reference { error, .. } => error.is_undefined(),
            _ => false,
        }
    }

    pub(super) fn invalid(scanner: &Scanner<'_>, at: usize, what: impl Into<String>) -> ParseError {
        ParseError::Invalid { what: what.into(), line: scanner.line(at), column: scanner.column(at) }
    }

    pub(super) fn unsupported(scanner: &Scanner<'_>, at: usize, what: impl Into<String>) -> ParseError {
        ParseError::Unsupported { what: what.into(), line: scanner.line(at), column: scanner.column(at) }
    }

    pub(super) fn not_closed(scanner: &Scanner<'_>, open: NotClosed) -> ParseError {
        ParseError::invalid(scanner, open.at, format!("an unterminated {}", open.what))
    }
}
