//! Schema Registrar: a Kubernetes operator for Kafka schema registries. See docs/architecture.md.
//!
//! To parse and compare schemas without Kubernetes or a registry, start at [`compat::Engine`]; [`compat`] has an
//! example.
//!
//! A module imports only those listed before it:
//!
//! - `codes`: the table of advice codes and warnings.
//! - [`api`]: the custom resources, with their CEL rules, columns and conditions.
//! - `matching`: label selectors and subject patterns.
//! - [`schema`]: parsers, canonical form, subjects and versions. No IO.
//! - [`compat`]: compatibility verdicts, explanations, hints and advice. No IO.
//! - `policy`: the rules of policies. No IO.
//! - [`registry`]: the REST client.
//! - `ids`: the ledger of known schema ids. No IO.
//! - `reconcile`: observe, plan and apply, without a Kubernetes client.
//! - `backup`: backup files, their stores, and the restore.
//! - [`telemetry`]: logs, metrics and health endpoints.
//! - [`controller`]: watches, status writes and events.
//! - `repository`: files, revisions, renderers and environments, read as resources.
//! - `gate`: the verdicts of `check`, `plan` and `apply`.
//! - [`cli`]: the command line.
#![forbid(unsafe_code)]

pub mod api;
mod backoff;
mod backup;
pub mod cli;
mod codes;
pub mod compat;
pub mod controller;
#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub mod fuzzing;
mod gate;
mod ids;
mod matching;
mod policy;
mod reconcile;
pub mod registry;
mod released;
mod repository;
pub mod schema;
mod signals;
mod sync;
pub mod telemetry;

pub use reconcile::dry_run::one_shot;
#[doc(hidden)]
pub use reconcile::timings::Timings;
