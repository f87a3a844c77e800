//! Running in production: replicas, the webhook, API server faults, restarts, monitoring and GitOps tools.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../support/fake/mod.rs"]
mod fake;
#[path = "../support/harness/mod.rs"]
mod harness;

mod advice;
mod api_faults;
mod gitops;
mod install;
mod leader;
mod monitoring;
mod namespaces;
mod site;
mod webhook;
