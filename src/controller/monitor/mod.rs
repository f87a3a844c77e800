//! The background task of one connection: probes the registry, recovers from outages, detects drift and backs up.

mod backups;
pub mod drift;
pub mod ids;
mod levels;
pub mod secrets;

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};

use self::drift::{Sweep, check_global};
use self::secrets::CredentialLoader;
use super::context::Context;
use super::service_account_tokens::ServiceAccountTokens;
use crate::api::{ManagedKind, SchemaRegistrySpec};
use crate::reconcile::schema::report::status::is_converged as schema_is_converged;
use crate::reconcile::{Connection, Result, backoff};

/// The interval for detecting the product and its capabilities again.
const PROBE_EVERY: Duration = Duration::from_secs(3600);

/// The interval for checking whether a registry resource is still paused.
const PAUSE_POLL: Duration = Duration::from_secs(1);

/// Monitors the registry and its credentials for as long as the connection exists.
pub async fn run(
    connection: Arc<Connection>,
    spec: SchemaRegistrySpec,
    tokens: ServiceAccountTokens,
    context: Arc<Context>,
) {
    let mut loader = CredentialLoader::new(&context.cluster, &connection, &spec, &tokens);
    loader.load().await;
    let reload_credentials = async {
        loop {
            loader.changed().await;
            on_new_credentials(&connection, &context).await;
        }
    };
    let ids = ids::run(&connection, &context);
    let backups = backups::run(&connection, &context);
    let levels = levels::run(&connection, &context);
    tokio::join!(monitor(connection.clone(), context.clone()), reload_credentials, ids, backups, levels);
}

/// Tests the new credentials, and retries everything that the old ones may have blocked.
async fn on_new_credentials(connection: &Connection, context: &Context) {
    if context.is_registry_paused(connection) {
        return;
    }
    if let Err(error) = probe_again(connection, context).await {
        connection.set_global_failed(error);
    }
    context.queues.registries.enqueue(connection.registry.clone());
    context.enqueue_dependents(&connection.registry);
}

/// Runs the health checks and the drift checks, and waits out each outage.
async fn monitor(connection: Arc<Connection>, context: Arc<Context>) {
    first_probe(&connection, &context).await;
    let sweep = Sweep::new(connection.clone(), context.clone());
    tokio::join!(sweep.run(), watch_health(connection, context));
}

async fn watch_health(connection: Arc<Connection>, context: Arc<Context>) {
    let mut probed_at = Instant::now();
    let mut checked_at = Instant::now();
    loop {
        while connection.is_breaker_open() {
            recover(&connection, &context).await;
            probed_at = Instant::now();
        }
        tokio::select! {
            () = connection.status_changed.notified() => context.queues.registries.enqueue(connection.registry.clone()),
            () = connection.global_stale.notified() => {
                check_global(&connection, &context).await;
                checked_at = Instant::now();
            }
            () = sleep_until(next_health_check(&connection, checked_at)) => {
                if connection.reported_failure().is_some() {
                    check_global(&connection, &context).await;
                } else {
                    ping(&connection, &context).await;
                }
                checked_at = Instant::now();
            }
            () = sleep_until(probed_at + PROBE_EVERY) => {
                if !context.is_registry_paused(&connection) {
                    let _ = probe_again(&connection, &context).await;
                }
                probed_at = Instant::now();
            }
        }
    }
}

/// Probes until the registry responds. Waiting reconciles continue after the first attempt.
async fn first_probe(connection: &Connection, context: &Context) {
    for tries in 0.. {
        while context.is_registry_paused(connection) {
            sleep(PAUSE_POLL).await;
        }

        let old_identity = context.env.registry_id(&connection.resource);
        let result = connection.probe().await;
        context.queues.registries.enqueue(connection.registry.clone());
        if result.is_ok() {
            if old_identity != context.env.registry_id(&connection.resource) {
                on_identity_detected(connection, context);
            }
            // Reconciles that started during the first attempt waited for it. Only later attempts need to enqueue them.
            if tries > 0 {
                context.enqueue_dependents(&connection.registry);
            }
            return;
        }
        sleep(backoff(tries, fastrand::f64()).min(Duration::from_secs(10))).await;
    }
}

/// Re-evaluates access and ownership, which depend on which registry resources lead to the same registry.
fn on_identity_detected(connection: &Connection, context: &Context) {
    if connection.registry.is_cluster_scoped() {
        context.enqueue_governed();
    }
    context.enqueue_contested();
    let consumers = context.env.index().users(ManagedKind::SchemaConsumer, &connection.registry);
    context.enqueue_consumers_and_producers(consumers);
}

/// The next health check: after an idle period, or at a fixed interval while the registry reports an error.
fn next_health_check(connection: &Connection, checked_at: Instant) -> Instant {
    let idle_since = match connection.last_response() {
        Some(responded_at) if connection.reported_failure().is_none() => responded_at.max(checked_at),
        _ => checked_at,
    };
    idle_since + connection.timings.idle_ping
}

/// Pings until the registry responds or the circuit breaker opens.
async fn ping(connection: &Connection, context: &Context) {
    while !(context.is_registry_paused(connection) || connection.is_breaker_open()) {
        match connection.ping().await {
            Err(error) if error.hits_breaker() => sleep(Duration::from_secs(1)).await,
            // The read of the global settings puts the error into the status.
            Err(error) if error.is_unknown_answer() => return connection.global_stale.notify_one(),
            _ => return,
        }
    }
}

/// Retries with backoff until the circuit breaker closes.
async fn recover(connection: &Connection, context: &Context) {
    context.queues.registries.enqueue(connection.registry.clone());
    while connection.is_breaker_open() {
        if let Some(trial) = connection.next_trial() {
            tokio::select! {
                () = sleep_until(Instant::from_std(trial)) => {}
                // The breaker closed and reopened, so the status may be stale.
                () = connection.status_changed.notified() => {
                    context.queues.registries.enqueue(connection.registry.clone());
                    continue;
                }
            }
        }
        if context.is_registry_paused(connection) {
            sleep(PAUSE_POLL).await;
        } else if connection.may_try() {
            // The circuit breaker records the result.
            let _ = connection.ping().await;
        }
    }

    // The breaker may have been closed by a late response to a request from before the outage.
    ping(connection, context).await;
    if connection.is_breaker_open() {
        return;
    }
    tracing::info!(registry = %connection.registry.name, namespace = %connection.registry.namespace, "registry is available again");
    let _ = probe_again(connection, context).await;
    context.queues.registries.enqueue(connection.registry.clone());
    context.enqueue_dependents(&connection.registry);
}

/// Probes again. A new release re-evaluates rejected Schemas, and a new identity re-evaluates ownership.
async fn probe_again(connection: &Connection, context: &Context) -> Result<()> {
    let old_identity = context.env.registry_id(&connection.resource);
    let before = connection.cached_server();
    let after = connection.probe().await?;
    context.queues.registries.enqueue(connection.registry.clone());
    if context.env.registry_id(&connection.resource) != old_identity {
        context.enqueue_contested();
        context.enqueue_dependents(&connection.registry);
    }

    let is_new_release =
        before.is_some_and(|before| before.implementation != after.implementation || before.version != after.version);
    if is_new_release {
        let mut schemas = context.env.index().users(ManagedKind::Schema, &connection.registry);
        schemas.retain(|key| context.env.with_schema(key, schema_is_converged) == Some(false));
        context.queues.schemas.enqueue_all(schemas);
    }
    Ok(())
}
