//! Suggested edits for JSON Schema.

pub mod fix;
pub mod revert;
