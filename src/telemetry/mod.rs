//! Logs, metrics and health endpoints.

mod logs;
mod metrics;
pub(crate) mod series;
mod server;
pub(crate) mod state;

pub use logs::{DEFAULT_FILTER, LogFormat, start as start_logs};
pub use metrics::{Metrics, RefusedBy, RegistryFigures};
pub use server::serve;
