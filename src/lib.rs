//! Schema Registrar: a Kubernetes operator for Kafka schema registries. docs/architecture.md describes its modules.
//!
//! To parse and compare schemas without Kubernetes or a registry, start at [`compat::Engine`]; [`compat`] has an
//! example. The hidden items are public only for the binary, the tests, the benchmarks and the fuzz targets.
#![forbid(unsafe_code)]

pub mod api;
mod backoff;
mod backup;
#[doc(hidden)]
pub mod cli;
mod codes;
pub mod compat;
mod controller;
pub mod findings;
#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub mod fuzzing;
mod gate;
mod ids;
mod matching;
mod policy;
mod reconcile;
#[doc(hidden)]
pub mod registry;
mod repository;
pub mod schema;
mod signals;
mod sync;
#[doc(hidden)]
pub mod telemetry;

#[doc(hidden)]
pub use reconcile::{dry_run::one_shot, timings::Timings};
