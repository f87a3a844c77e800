//! End-to-end tests with kube-apiserver, Apicurio Registry, and the operator running as its ServiceAccount.
//!
//! Each file covers one behaviour; those in [`behaviour`] run on any registry. [`fixture`] starts the servers and sets up each test.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../support/fake/mod.rs"]
mod fake;
#[path = "../support/harness/mod.rs"]
mod harness;
#[path = "../support/tables/mod.rs"]
mod tables;

mod fixture;

mod access;
mod advice;
mod apicurio;
mod bad_input;
mod behaviour;
mod config_maps;
mod confluent;
mod connections;
mod consumers;
mod credentials;
mod data_loss;
mod deleted_connections;
mod deleted_namespaces;
mod deletion_messages;
mod diagnostics;
mod levels;
mod observe_and_pause;
mod older_confluent;
mod predicted_access;
mod qualify;
mod quota;
mod rbac;
mod recreated_objects;
mod redpanda;
mod referrers;
mod replicas;
mod reported_levels;
mod request_counts;
mod settings;
mod shared_registry_rules;
mod stale_deletion;
mod stress;
mod tenants;
mod terminating_namespaces;
mod unfinished_writes;
mod upgrade;
mod version_lookup;
