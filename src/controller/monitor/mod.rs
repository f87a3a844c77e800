//! The background task of one connection: probes the registry, recovers from outages and detects drift.
//!
//! Each tick makes the cheapest request that shows a change for each converged subject, and enqueues only those that
//! changed. Other resources are reconciled on every tick.

pub mod holds;
pub mod secrets;

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use tokio::time::{Instant, sleep, sleep_until};

use self::secrets::CredentialLoader;
use super::context::Context;
use crate::api::{LevelStatus, ManagedKind, Schema, SchemaRegistrySpec, SubjectConfig};
use crate::reconcile::common::object::{ObjectKey, is_paused};
use crate::reconcile::connection::Connection;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::retry::backoff;
use crate::reconcile::schema::references::tracks_latest;
use crate::reconcile::schema::report::status::is_converged as schema_is_converged;
use crate::reconcile::subject_config::readiness::{has_history_findings, is_converged as config_is_converged};
use crate::registry::Priority;
use crate::schema::{Subject, Version};

/// A converged subject gets a full reconcile once in this many ticks.
const FULL_RECONCILE_TICKS: u64 = 6;
/// The interval for detecting the product and its capabilities again.
const PROBE_EVERY: Duration = Duration::from_secs(3600);
/// An idle registry is pinged after this long, so that an outage is noticed before the next drift check.
const IDLE_PING: Duration = Duration::from_secs(60);

/// The interval for checking whether a registry resource is still paused.
const PAUSE_POLL: Duration = Duration::from_secs(1);

/// Monitors the registry and its credentials for as long as the connection exists.
pub async fn run(connection: Arc<Connection>, spec: SchemaRegistrySpec, context: Arc<Context>) {
    let mut loader = CredentialLoader::new(&context.cluster, &connection, &spec);
    loader.load().await;
    let rotate = async {
        loop {
            loader.changed().await;
            on_new_credentials(&connection, &context).await;
        }
    };
    tokio::join!(
        monitor(connection.clone(), context.clone()),
        rotate,
        crate::controller::monitor::holds::monitor(&connection, &context)
    );
}

/// Tests the new credentials, and retries everything that the old ones may have blocked.
async fn on_new_credentials(connection: &Connection, context: &Context) {
    if is_registry_paused(connection, context) {
        return;
    }
    if let Err(error) = probe_again(connection, context).await {
        connection.set_global_failed(error);
    }
    context.queues.registries.enqueue(connection.registry.clone());
    context.enqueue_dependents(&connection.registry);
}

async fn monitor(connection: Arc<Connection>, context: Arc<Context>) {
    first_probe(&connection, &context).await;
    let mut sweep = Sweep::new(connection.clone(), context.clone());
    let mut probed = Instant::now();
    let mut next = Instant::now() + sweep.interval();
    let mut checked = Instant::now();
    loop {
        while connection.is_open() {
            recover(&connection, &context).await;
            probed = Instant::now();
        }
        tokio::select! {
            () = connection.status_changed.notified() => context.queues.registries.enqueue(connection.registry.clone()),
            () = connection.global_stale.notified() => {
                sweep.check_global().await;
                checked = Instant::now();
            }
            () = sleep_until(next_health_check(&connection, checked)) => {
                if connection.reported_failure().is_some() {
                    sweep.check_global().await;
                } else {
                    ping(&connection, &context).await;
                }
                checked = Instant::now();
            }
            () = sleep_until(next) => {
                if probed.elapsed() >= PROBE_EVERY && !is_registry_paused(&connection, &context) {
                    let _ = probe_again(&connection, &context).await;
                    probed = Instant::now();
                }
                sweep.tick().await;
                next = Instant::now() + sweep.interval();
            }
        }
    }
}

/// Probes until the registry responds. Waiting reconciles continue after the first attempt.
async fn first_probe(connection: &Connection, context: &Context) {
    for tries in 0.. {
        while is_registry_paused(connection, context) {
            sleep(PAUSE_POLL).await;
        }
        let before = context.env.registry_id(&connection.resource);
        let found = connection.probe().await;
        context.queues.registries.enqueue(connection.registry.clone());
        if found.is_ok() {
            if before != context.env.registry_id(&connection.resource) {
                if connection.registry.is_cluster_scoped() {
                    context.enqueue_governed();
                }
                context.enqueue_contested();
            }
            // Reconciles that started during the first attempt waited for it.
            if tries > 0 {
                context.enqueue_dependents(&connection.registry);
            }
            return;
        }
        sleep(backoff(tries, fastrand::f64()).min(Duration::from_secs(10))).await;
    }
}

/// The next health check: after an idle period, or at a fixed interval while the registry reports an error.
fn next_health_check(connection: &Connection, checked: Instant) -> Instant {
    let heard = if connection.reported_failure().is_some() { checked } else { checked.max(connection.last_response()) };
    heard + IDLE_PING
}

/// Pings until the registry responds or the circuit breaker opens.
async fn ping(connection: &Connection, context: &Context) {
    while !(is_registry_paused(connection, context) || connection.is_open()) {
        let answer = connection.client.ping().await;
        connection.record(&answer);
        if !answer.is_err_and(|error| error.hits_breaker()) {
            return;
        }
        sleep(Duration::from_secs(1)).await;
    }
}

fn is_registry_paused(connection: &Connection, context: &Context) -> bool {
    context.cluster.registries.get(&connection.registry).is_some_and(|registry| is_paused(&*registry))
}

/// Retries with backoff until the circuit breaker closes.
async fn recover(connection: &Connection, context: &Context) {
    context.queues.registries.enqueue(connection.registry.clone());
    while connection.is_open() {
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
        if is_registry_paused(connection, context) {
            sleep(PAUSE_POLL).await;
        } else if connection.may_try() {
            let answer = connection.client.ping().await;
            connection.record(&answer);
        }
    }
    // The breaker may have been closed by a late response to a request from before the outage.
    ping(connection, context).await;
    if connection.is_open() {
        return;
    }
    tracing::info!(registry = %connection.registry.name, namespace = %connection.registry.namespace, "registry is available again");
    let _ = probe_again(connection, context).await;
    context.queues.registries.enqueue(connection.registry.clone());
    context.enqueue_dependents(&connection.registry);
}

/// A new release re-evaluates rejected Schemas; a new identity re-evaluates ownership.
async fn probe_again(connection: &Connection, context: &Context) -> Result<(), RegistryFailure> {
    let (identity, before) = (context.env.registry_id(&connection.resource), connection.cached_server());
    let now = connection.probe().await?;
    context.queues.registries.enqueue(connection.registry.clone());
    if context.env.registry_id(&connection.resource) != identity {
        context.enqueue_contested();
        context.enqueue_dependents(&connection.registry);
    }
    if before.is_some_and(|before| (before.implementation, &before.version) != (now.implementation, &now.version)) {
        let mut schemas = context.env.index().users(ManagedKind::Schema, &connection.registry);
        schemas.retain(|key| context.env.with_schema(key, schema_is_converged) == Some(false));
        context.queues.schemas.enqueue_all(schemas);
    }
    Ok(())
}

struct Sweep {
    connection: Arc<Connection>,
    context: Arc<Context>,
    ticks: u64,
    versions: HashMap<ObjectKey, Vec<Version>>,
}

impl Sweep {
    fn new(connection: Arc<Connection>, context: Arc<Context>) -> Sweep {
        Sweep { connection, context, ticks: 0, versions: HashMap::new() }
    }

    /// The drift interval with 10% jitter.
    fn interval(&self) -> Duration {
        self.connection.drift_check.mul_f64(0.9 + 0.2 * fastrand::f64())
    }

    async fn tick(&mut self) {
        if is_registry_paused(&self.connection, &self.context) {
            return;
        }
        self.ticks += 1;
        if self.connection.resource.spec.global.is_some() {
            self.context.queues.registries.enqueue(self.connection.registry.clone());
        }
        self.check_global().await;
        // A standby needs only the global settings, for the webhook.
        if !self.context.is_leader() {
            return;
        }
        let lanes = self.connection.drift_lanes();
        let configs = self.context.env.index().users(ManagedKind::SubjectConfig, &self.connection.registry);
        stream::iter(configs).for_each_concurrent(lanes, |config| self.check_config(config)).await;
        let schemas = self.context.env.index().users(ManagedKind::Schema, &self.connection.registry);
        let checks = stream::iter(schemas).map(|schema| self.check_schema(schema)).buffer_unordered(lanes);
        let observed: Vec<_> = checks.filter_map(std::future::ready).collect().await;
        // Replacing the map drops deleted Schemas.
        self.versions = observed.into_iter().collect();
    }

    /// Reads the global settings, and enqueues the registry's resources if they changed.
    async fn check_global(&self) {
        if is_registry_paused(&self.connection, &self.context) {
            return;
        }
        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        let registry = &self.connection.registry;
        let was_refused = self.connection.reported_failure().is_some();
        match self.connection.track(self.connection.client.global().await) {
            Ok(global) => {
                if self.connection.set_global(global) || was_refused {
                    self.context.queues.registries.enqueue(registry.clone());
                    self.context.enqueue_dependents(registry);
                }
            }
            Err(failure) => {
                if self.connection.set_global_failed(failure) {
                    self.context.queues.registries.enqueue(registry.clone());
                }
            }
        }
    }

    /// Enqueues a Schema if its versions changed. Returns them if they were read.
    async fn check_schema(&self, key: ObjectKey) -> Option<(ObjectKey, Vec<Version>)> {
        let object = self.context.cluster.schemas.get(&key)?;
        let schema = object.0.as_ref().ok()?;
        // The list of versions does not show a changed level or a newer referenced version.
        let needs_more = tracks_latest(&schema.spec) || schema.spec.compatibility.is_some();
        if !schema_is_converged(schema) || needs_more || self.is_due_in_full(&key) {
            self.context.queues.schemas.enqueue(key);
            return None;
        }
        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        if self.connection.failure().is_some() {
            return None;
        }
        let subject = crate::reconcile::index::dependencies::subject_of(schema)?;
        let versions = match self.connection.track(self.connection.client.versions(&subject).await) {
            Ok(versions) => versions,
            Err(failure) => {
                if self.connection.classify(failure).await.is_of_subject {
                    self.context.queues.schemas.enqueue(key);
                }
                return None;
            }
        };
        if has_drifted(self.versions.get(&key), &versions, latest_of(schema)) {
            self.context.queues.schemas.enqueue(key.clone());
            self.context.queues.configs.enqueue_all(self.context.env.config_of(&key));
        }
        Some((key, versions))
    }

    /// Enqueues a SubjectConfig if its effective level changed.
    async fn check_config(&self, key: ObjectKey) {
        let Some(object) = self.context.cluster.configs.get(&key) else { return };
        let Ok(config) = &object.0 else { return };
        // A user who follows the advice in status should see the result at the next tick.
        let has_settings = !crate::reconcile::subject_config::other_settings::declared(config).is_empty()
            || config.status.as_ref().is_some_and(|it| it.inherited_settings.is_some() || !it.advice.is_empty());
        if !config_is_converged(config) || has_settings || has_history_findings(config) || self.is_due_in_full(&key) {
            self.context.queues.configs.enqueue(key);
            return;
        }
        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        let (None, Some(server)) = (self.connection.failure(), self.connection.cached_server()) else { return };
        let Some(subject) = config.status.as_ref().and_then(|it| Subject::parse(it.subject.as_ref()?).ok()) else {
            return;
        };
        let has_changed = match self.connection.track(self.connection.client.level(&subject, &server.global).await) {
            Ok(level) => {
                let now = LevelStatus { level: level.level, level_source: level.source.to_string() };
                level_of(config) != Some(&now)
            }
            Err(failure) => self.connection.classify(failure).await.is_of_subject,
        };
        if has_changed {
            self.context.queues.configs.enqueue(key);
        }
    }

    fn is_due_in_full(&self, key: &ObjectKey) -> bool {
        let mut hasher = DefaultHasher::new();
        key.hash(&mut hasher);
        self.ticks.wrapping_add(hasher.finish()).is_multiple_of(FULL_RECONCILE_TICKS)
    }
}

/// Whether the versions differ from the previous list or from status. Status matters if the last reconcile failed.
fn has_drifted(before: Option<&Vec<Version>>, now: &[Version], reported: Option<i64>) -> bool {
    before.is_some_and(|before| before != now) || now.last().map(|latest| latest.number()) != reported
}

fn latest_of(schema: &Schema) -> Option<i64> {
    schema.status.as_ref()?.latest_version
}

fn level_of(config: &SubjectConfig) -> Option<&LevelStatus> {
    config.status.as_ref()?.compatibility.as_ref()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::as_reported(None, &[1, 2], Some(2), false)]
    #[case::as_before(Some(vec![1, 2]), &[1, 2], Some(2), false)]
    #[case::a_newer_version(Some(vec![1, 2]), &[1, 2, 3], Some(2), true)]
    #[case::a_newer_version_that_was_not_reported_yet(Some(vec![1, 2, 3]), &[1, 2, 3], Some(2), true)]
    #[case::an_older_version_is_gone(Some(vec![1, 2]), &[2], Some(2), true)]
    #[case::the_subject_is_gone(Some(vec![1]), &[], Some(1), true)]
    #[case::no_subject(None, &[], None, false)]
    fn a_change_is_seen_until_it_is_reported(
        #[case] before: Option<Vec<i64>>,
        #[case] now: &[i64],
        #[case] reported: Option<i64>,
        #[case] expected: bool,
    ) {
        let versions = |numbers: &[i64]| numbers.iter().filter_map(|number| Version::new(*number)).collect::<Vec<_>>();
        let before = before.map(|before| versions(&before));
        assert_eq!(has_drifted(before.as_ref(), &versions(now), reported), expected);
    }
}
