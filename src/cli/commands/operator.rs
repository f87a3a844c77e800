//! `schema-registrar run`: starts the operator, and ends it on SIGTERM or SIGINT.

use std::net::SocketAddr;
use std::pin::pin;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{OptionFuture, join};
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::cli::output::print_diagnostic;
use crate::cli::values;
use crate::controller::service_account_tokens::ServiceAccountTokens;
use crate::controller::webhook::server::{RunningWebhook, Webhook, tls_config};
use crate::controller::{self, Readiness, Scope, Settings};
use crate::reconcile::installation::Installation;
use crate::repository::cluster::client::api_server_client;
use crate::signals;
use crate::telemetry::{self, DEFAULT_FILTER, LogFormat, Metrics};

/// The time that running reconciles get to finish at shutdown.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(25);

/// The arguments of `run`.
#[derive(Debug, clap::Args)]
pub struct RunArguments {
    /// The address for /metrics, /healthz and /readyz.
    #[arg(long, default_value = "0.0.0.0:8080", env = "SCHEMA_REGISTRAR_LISTEN")]
    listen: SocketAddr,
    /// The log format.
    #[arg(long, value_enum, default_value_t, env = "SCHEMA_REGISTRAR_LOG_FORMAT")]
    log_format: LogFormat,
    /// The log filter: a level, or levels by module, such as debug,kube=info.
    #[arg(long, default_value = DEFAULT_FILTER, env = "SCHEMA_REGISTRAR_LOG")]
    log: String,
    /// Allow registry and token URLs with link-local addresses (169.254.0.0/16, fe80::/10).
    #[arg(long, env = "SCHEMA_REGISTRAR_ALLOW_LINK_LOCAL")]
    allow_link_local: bool,
    /// Watch only these namespaces. Default: all.
    #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = values::parse_object_name, env = "SCHEMA_REGISTRAR_WATCH_NAMESPACE")]
    watch_namespace: Vec<String>,
    /// Ignore ClusterSchemaRegistries and Namespace objects, for an account without cluster rights.
    #[arg(long, requires = "watch_namespace", env = "SCHEMA_REGISTRAR_NAMESPACED")]
    namespaced: bool,
    /// Deny every namespaced SchemaRegistry, so that only ClusterSchemaRegistries and their access rules apply.
    #[arg(long, conflicts_with = "namespaced", env = "SCHEMA_REGISTRAR_DENY_NAMESPACED_REGISTRIES")]
    deny_namespaced_registries: bool,
    /// The directory with the ServiceAccount tokens that a ClusterSchemaRegistry may name, one in each file.
    #[arg(long, hide_short_help = true, value_name = "DIR", env = "SCHEMA_REGISTRAR_TOKEN_DIR")]
    token_dir: Option<std::path::PathBuf>,
    /// Reconcile only while holding a Lease in $POD_NAMESPACE.
    #[arg(long, env = "SCHEMA_REGISTRAR_LEADER_ELECT")]
    leader_elect: bool,
    /// The name of that Lease.
    #[arg(long, default_value = "schema-registrar", value_parser = values::parse_object_name, env = "SCHEMA_REGISTRAR_LEASE_NAME")]
    lease_name: String,
    /// Serve the validating webhook, with the tls.crt and tls.key in this directory.
    #[arg(long, value_name = "DIR", env = "SCHEMA_REGISTRAR_WEBHOOK_CERT_DIR")]
    webhook_cert_dir: Option<std::path::PathBuf>,
    /// The address of the webhook.
    #[arg(long, default_value = "[::]:9443", env = "SCHEMA_REGISTRAR_WEBHOOK_LISTEN")]
    webhook_listen: SocketAddr,
    /// Make the webhook deny incompatible changes, and violations of blocking policies, instead of warning.
    #[arg(long, requires = "webhook_cert_dir", env = "SCHEMA_REGISTRAR_WEBHOOK_DENY_INCOMPATIBLE")]
    webhook_deny_incompatible: bool,
}

/// Why the operator could not run.
#[derive(Debug, thiserror::Error)]
enum RunError {
    #[error("cannot find a Kubernetes configuration: {0}")]
    Config(#[from] kube::config::InferConfigError),
    #[error("cannot create the Kubernetes client: {0}")]
    Client(#[from] kube::Error),
    #[error("cannot listen on {address}: {error}")]
    Listen { address: std::net::SocketAddr, error: std::io::Error },
    #[error("cannot load tls.crt and tls.key from --webhook-cert-dir: {0}")]
    Certificate(std::io::Error),
    #[error("system error: {0}")]
    System(#[from] std::io::Error),
}

/// Runs until a signal ends it.
pub fn run(arguments: &RunArguments) -> ExitCode {
    telemetry::start_logs(arguments.log_format, &arguments.log);
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    match runtime.map_err(RunError::from).and_then(|runtime| runtime.block_on(run_operator(arguments))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            print_diagnostic(&format!("schema-registrar: {error}"));
            ExitCode::FAILURE
        }
    }
}

async fn run_operator(arguments: &RunArguments) -> Result<(), RunError> {
    let mut config = kube::Config::infer().await?;
    // Turn off kube's retries, because each caller has its own timeout and retries.
    config.default_retry = false;
    // The read timeout outlasts a watch, and ends requests on a connection that silently died.
    (config.read_timeout, config.reset_reader_on_write) =
        (Some(Duration::from_secs(u64::from(controller::WATCH_SECONDS) + 5)), true);
    let tokens = ServiceAccountTokens::new(arguments.token_dir.clone(), &config);
    let client = api_server_client(config)?;
    let listener = bind_listener(arguments.listen).await?;
    let address = listener.local_addr()?;
    let (stop, stopped) = watch::channel(false);
    let (metrics, readiness) = (Arc::new(Metrics::default()), Readiness::default());
    let ready = readiness.clone();
    let server = telemetry::serve(listener, metrics.clone(), move || ready.is_ready(), stopped.clone());
    let webhook = start_webhook(arguments, readiness.clone()).await?;
    let namespaces: std::collections::BTreeSet<_> = arguments.watch_namespace.iter().cloned().collect();
    let settings = Settings {
        scopes: if namespaces.is_empty() {
            vec![Scope::Cluster]
        } else {
            namespaces.into_iter().map(Scope::Namespace).collect()
        },
        allow_link_local: arguments.allow_link_local,
        lease: arguments.leader_elect.then(|| arguments.lease_name.clone()),
        installation: Installation {
            is_namespaced: arguments.namespaced,
            denies_namespaced_registries: arguments.deny_namespaced_registries,
        },
        tokens,
    };
    let scopes = settings.scopes.iter().map(Scope::to_string).collect::<Vec<_>>().join(", ");
    tracing::info!(version = env!("CARGO_PKG_VERSION"), %address, scopes, "starting");
    let controllers = controller::run(client, &settings, metrics, readiness, stopped);
    let stop_requested = signals::stop_requested()?;
    let mut work = pin!(async { tokio::join!(server, controllers).0 });
    tokio::select! {
        served = &mut work => return Ok(served?),
        () = stop_requested => {}
    }

    tracing::info!("stopping");
    let last_answers = OptionFuture::from(webhook.map(RunningWebhook::stop));
    stop.send_replace(true);
    match tokio::time::timeout(DRAIN_TIMEOUT, join(work, last_answers)).await {
        Ok((served, _)) => served?,
        Err(_) => tracing::warn!("shutdown timed out; abandoning running reconciles"),
    }
    Ok(())
}

/// `[::]` serves both IP families, or only IPv4 on a host without IPv6.
async fn bind_listener(address: std::net::SocketAddr) -> Result<TcpListener, RunError> {
    let ipv4 = (std::net::Ipv4Addr::UNSPECIFIED, address.port()).into();
    let candidates = if address.ip().is_unspecified() { vec![address, ipv4] } else { vec![address] };
    TcpListener::bind(&candidates[..]).await.map_err(|error| RunError::Listen { address, error })
}

async fn start_webhook(arguments: &RunArguments, operator: Readiness) -> Result<Option<RunningWebhook>, RunError> {
    let Some(certificates) = arguments.webhook_cert_dir.clone() else { return Ok(None) };
    tls_config(&certificates).map_err(RunError::Certificate)?;
    let webhook = Webhook {
        listener: bind_listener(arguments.webhook_listen).await?,
        certificates,
        denies_incompatible: arguments.webhook_deny_incompatible,
    };
    Ok(Some(webhook.start(operator)))
}
