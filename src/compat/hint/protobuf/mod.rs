//! Suggested edits for Protobuf.

mod edits;
pub mod fix;
mod messages;
mod rename;
mod renumber;
mod restore_fields;
pub mod revert;
mod shadowing;
