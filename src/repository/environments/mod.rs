//! Finds the environments of a revision, and turns each into an inventory.

pub mod deployed;
pub mod discovery;
pub mod earlier;
mod names;
mod other_tools;
mod parent;
pub mod relevance;
pub mod render;
mod sources;
pub mod suggestion;
pub mod unchecked;
