//! Gives each resource and each file of a repository its result.
//!
//! Start with `judge`. It validates resources (`preflight`), and then compares them with the base (`offline`) or with a
//! registry (`live`). Most other modules add findings to those results.

pub mod already_invalid;
pub mod consumer_entries;
mod consumer_impact;
pub mod deployment;
pub mod details;
pub mod diff;
pub mod file_outcomes;
pub mod generated_files;
mod immutable;
pub mod in_place;
pub mod invalid;
pub mod judge;
pub mod level_entries;
pub mod live;
pub mod manifests;
pub mod moved_files;
pub mod offer;
pub mod offline;
pub mod old_warnings;
pub mod parts;
pub mod policies;
pub mod precedents;
pub mod preflight;
mod producers;
pub mod resets;
mod rules;
pub mod undeclared;
pub mod warnings;
