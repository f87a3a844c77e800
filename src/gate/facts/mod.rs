//! Everything that a verdict depends on, as plain data. `gather` and `plan` fill it in, and `decide` reads it.
//!
//! Nothing here refers to a file, to git or to a registry, so the same facts always give the same verdicts.

pub mod fail_on;
mod immutable;
pub mod pipeline;
pub mod removals;
pub mod resource;
pub mod selection;
pub mod settings;
pub mod stale_output;
pub mod unchecked;
pub mod unit;
pub mod validation;
