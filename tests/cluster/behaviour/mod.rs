//! The operator's behaviour on any registry: Apicurio by default, and another one through [`crate::qualify`].
//!
//! These tests inject no faults, and inspect the registry only through its REST API. Each uses subjects that start with
//! its namespace. Those that change the whole registry are ignored by default, and run one at a time.

pub mod commands;
mod consumer_commands;
mod consumer_status;
pub mod consumers;
mod contracts;
mod declared_levels;
pub mod deletion;
mod enforced_levels;
mod equality;
mod examples;
mod global;
mod inheritance;
mod lifecycle;
mod modes;
mod naming;
pub mod overrides;
mod ownership;
mod pinned_levels;
mod plain_files;
pub mod predictions;
mod read_only_settings;
pub mod references;
mod remedies;
mod reported_levels;
mod rollback;
mod settings;
mod verdicts;
