//! The tests that need servers: kube-apiserver, Apicurio Registry, and the operator running as its ServiceAccount.
//!
//! [`fixture`] starts the servers and sets up each test. The tests in [`behaviour`] run on any registry.

// Setup failures fail the test.
#![allow(clippy::panic)]

mod fixture;
mod generators;

mod backup;
mod behaviour;
mod chart;
mod cli;
mod crds;
mod examples;
mod operator;
mod producers;
mod qualify;
mod registry;
mod roles;
mod serializers;
mod setup;
mod stress;
