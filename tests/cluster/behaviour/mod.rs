//! The operator's behaviour on any registry.
//!
//! Each test runs on Apicurio if that has the features which the test needs, and otherwise on the fake Confluent.
//! [`crate::qualify`] runs them all on another registry. They inject no faults, and inspect the registry only through its
//! REST API. Each uses subjects that start with its namespace, except for those in [`whole_registry`].
//!
//! `make test` replays a recorded run of these tests against the fakes. After adding or changing a test, record it on
//! a newly started real server, so that ids start at 1:
//!
//! ```text
//! make test-registry REGISTRY_URL=URL RECORD=tests/support/fake/recordings/suite-confluent-8.4.2.jsonl
//! ```
//!
//! Do the same for Karapace 6.2.4, and update the counts in docs/reference/registries.md. If the replay then fails,
//! correct the fake. Record the older releases again if the tests send them a new kind of request.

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
