//! Conditional warnings, which are shown only if the change updates a Schema that they concern.
//!
//! For example, a chart that does not render may set a subject's level. That matters only when the subject changes.

use crate::gate::diagnostic::Diagnostic;

/// A warning about input that could not be checked, with the condition for showing it.
pub struct ConditionalWarning {
    pub finding: Diagnostic,
    pub concern: AffectedSchemas,
}

/// The Schemas that the unchecked input may affect.
pub enum AffectedSchemas {
    Any,
    InEnvironment(String),
    PlainFiles,
    /// Those whose subject or topic this text names.
    NamedIn(String),
}
