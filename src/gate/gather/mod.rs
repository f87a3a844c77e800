//! Reads git and the registry for the `facts` of `check` and `plan`. Start with `unit`.

mod base_statuses;
mod corrections;
mod deployment;
pub mod dry_run;
pub mod level_entries;
mod live;
pub mod manifests;
pub mod offline;
mod pasts;
pub mod resets;
pub mod sources;
pub mod unchecked;
pub mod unit;
