//! End-to-end tests with kube-apiserver, Apicurio Registry, and the operator running as its ServiceAccount.
//!
//! Each file covers one behaviour. [`world`] starts the servers, and [`stage`] is the per-test fixture.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../fake/mod.rs"]
mod fake;
#[path = "../harness/mod.rs"]
mod harness;
#[path = "../tables/mod.rs"]
mod tables;

mod grown;
mod hostile;
mod orders;
mod plain;
mod record;
mod snapshot;
mod stage;
mod truth;
mod world;

mod access;
mod bad_input;
mod config_maps;
mod confluent;
mod connections;
mod contracts;
mod crash;
mod credentials;
mod declared_levels;
mod deletion;
mod demanded;
mod diagnostics;
mod explained;
mod full_config;
mod going;
mod held_back;
mod identity;
mod levels;
mod naming;
mod others;
mod outage;
mod overrides;
mod quiet;
mod random;
mod recreated;
mod references;
mod replicas;
mod rights;
mod settings;
mod story;
mod trust;
mod upgrade;
