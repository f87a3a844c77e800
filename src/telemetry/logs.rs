//! Logs to standard error, as text or as one JSON object a line.

use std::io::IsTerminal;

use tracing::{Level, Metadata};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::prelude::*;

/// The log format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum LogFormat {
    /// Plain text.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}

/// The default log filter. The watcher's only warnings repeat each 403, which the operator's watches log themselves.
pub const DEFAULT_FILTER: &str = "info,kube_runtime=warn,kube_runtime::watcher=error";

/// Starts logging. `filter` uses tracing's syntax, such as `info,kube=warn`. An invalid filter logs a warning and falls
/// back to the default.
pub fn start(format: LogFormat, filter: &str) {
    let parsed = EnvFilter::try_new(filter);
    let mistake = parsed.as_ref().err().map(ToString::to_string);
    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(parsed.unwrap_or_else(|_| EnvFilter::new(DEFAULT_FILTER)))
        .with_writer(std::io::stderr)
        .with_ansi(std::io::stderr().is_terminal());
    let without_repeats = filter_fn(|metadata| !is_client_error(metadata));
    match format {
        LogFormat::Text => subscriber.finish().with(without_repeats).init(),
        LogFormat::Json => subscriber.json().flatten_event(true).finish().with(without_repeats).init(),
    }
    if let Some(error) = mistake {
        tracing::warn!(filter, error, "--log is not a valid filter; using {DEFAULT_FILTER}");
    }
}

/// The Kubernetes client logs each failed request, which its caller then retries and reports with more context.
fn is_client_error(metadata: &Metadata<'_>) -> bool {
    metadata.target() == "kube_client::client::builder" && *metadata.level() == Level::ERROR
}
