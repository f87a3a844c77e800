//! The operator's behaviour on any registry.
//!
//! Each test runs on Apicurio if that has the features which the test needs, and otherwise on the fake Confluent.
//! [`crate::qualify`] runs them all on another registry. They inject no faults, and inspect the registry only through its
//! REST API. Each uses subjects that start with its namespace, except for those in [`whole_registry`].

pub mod commands;
mod consumer_commands;
mod consumer_references;
mod consumer_status;
pub mod consumers;
mod contracts;
mod declared_levels;
pub mod deletion;
mod enforced_levels;
mod equality;
mod findable;
mod lifecycle;
mod losses;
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
pub mod settings;
mod unevaluated_consumers;
mod verdicts;
mod whole_registry;
