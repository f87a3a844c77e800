//! Brings the registry to what the resources say: observe, plan, apply, report, for each kind; and what they share.
//!
//! May use `api`, `schema` and `registry`. Everything that talks to the API server is here.

mod api_reads;
mod conditions;
mod config_maps;
mod connection;
mod connections;
mod context;
mod dependencies;
mod events;
mod failures;
mod history;
mod kind;
mod look;
mod memory;
pub mod ownership;
mod profile;
mod run;
pub mod schema;
mod schema_registry;
mod scope;
mod secrets;
mod status_write;
pub mod subject_config;
mod sweeper;
pub mod trouble;
mod trust;
mod turns;
mod unreadable;
mod version_cache;
mod wakes;
mod watches;
mod witnesses;
mod words;

pub(crate) use context::Options;
pub(crate) use run::run_with;
pub use run::{Readiness, Settings, run};
pub use scope::Scope;
