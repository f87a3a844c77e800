//! The Kubernetes side of the operator: watches, queues, status writes and events.

mod api_failures;
mod cache;
mod consumer;
mod context;
mod lease;
mod metrics;
mod monitor;
mod queue;
mod report;
mod run;
mod schema;
mod schema_registry;
pub(crate) mod service_account_tokens;
mod subject_config;
pub(crate) mod webhook;

pub use cache::stores::Scope;
pub(crate) use cache::stores::WATCH_SECONDS;
pub use run::{Readiness, Settings, run};
