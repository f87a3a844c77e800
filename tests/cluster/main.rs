//! End-to-end tests with kube-apiserver, Apicurio Registry, and the operator running as its ServiceAccount.
//!
//! Each file covers one behaviour; those in [`behaviour`] run on any registry. [`world`] starts the servers, and [`stage`] is the per-test fixture.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../fake/mod.rs"]
mod fake;
#[path = "../harness/mod.rs"]
mod harness;
#[path = "../tables/mod.rs"]
mod tables;

mod features;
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
mod apicurio;
mod bad_input;
mod behaviour;
mod config_maps;
mod confluent;
mod connections;
mod consumers;
mod crash;
mod credentials;
mod deleted_namespaces;
mod deletion_messages;
mod diagnostics;
mod disconnected;
mod explained;
mod going;
mod governed;
mod held_back;
mod histories;
mod identity;
mod interrupted;
mod interrupted_writes;
mod levels;
mod outage;
mod predicted_access;
mod qualify;
mod quiet;
mod recreated;
mod referrers;
mod replicas;
mod reported_levels;
mod requests;
mod rights;
mod scale;
mod settings;
mod stale_deletion;
mod tenants;
mod trust;
mod upgrade;
