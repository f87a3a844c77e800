//! Suggested edits for Avro.

pub mod fix;
pub mod messages;
pub mod revert;
