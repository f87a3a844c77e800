//! The Kubernetes side of the operator: watches, queues, status writes and events.

mod api_reads;
mod cluster;
mod config_map_watch;
mod config_maps;
mod context;
mod dispatch;
mod events;
mod figures;
mod finalizer;
mod forbidden;
mod holds;
mod invalid_object;
mod kind;
mod lanes;
mod lease;
mod monitor;
mod namespaces;
mod packed;
mod registry_state;
mod run;
pub mod schema;
mod schema_registry;
mod secrets;
mod status_write;
mod stores;
pub mod subject_config;
mod triggers;
mod watches;
pub(crate) mod webhook;

#[doc(hidden)]
pub use crate::released::controller::*;
pub(crate) use context::Options;
pub(crate) use run::run_with;
pub use run::{Readiness, Settings, run};
pub use stores::Scope;
pub(crate) use stores::WATCH_SECONDS;
