//! Gives each resource and each file of a repository its result.
//!
//! Start with `review`, which runs the passes over one unit. `judge` validates resources (`preflight`), and then
//! compares them with the base (`offline`) or with a registry (`live`). Most other modules add findings to those results.

pub mod already_invalid;
pub mod change;
pub mod consumer_entries;
mod consumer_impact;
mod corrections;
pub mod deployment;
pub mod details;
pub mod file_entry;
pub mod file_outcomes;
pub mod generated_files;
mod immutable;
pub mod judge;
pub mod level_entries;
pub mod live;
pub mod manifests;
pub mod moved_files;
mod numbered_files;
pub mod offer;
pub mod offline;
pub mod old_warnings;
pub mod parts;
mod pasts;
pub mod policies;
mod possible;
pub mod precedents;
pub mod preflight;
mod producers;
pub mod resets;
pub mod result;
pub mod review;
pub mod unchecked;
pub mod undeclared;
pub mod unread;
pub mod warnings;
