//! Starts and stops the watches, and one controller per kind and scope.

use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::{BoxFuture, join_all};
use futures::{FutureExt, StreamExt, TryStreamExt};
use kube::runtime::watcher::Event;
use kube::{Api, Client};
use tokio::sync::watch;

use super::cache::cluster::Cluster;
use super::cache::config_maps::ConfigMaps;
use super::cache::forbidden::Forbidden;
use super::cache::stores::{self, Scope, Stores};
use super::cache::watch::{Listing, events};
use super::cache::{config_map_watch, namespaces};
use super::context::{Context, Queues, States};
use super::lease::Elector;
use super::monitor;
use super::queue::dispatch::{KindSetup, ScopeWatch, controllers, synced, watch_scopes};
use super::report::events::Events;
use super::report::unlisted;
use super::schema::recount;
use super::service_account_tokens::ServiceAccountTokens;
use crate::api::{ClusterSchemaRegistry, SchemaRegistry, SubjectConfig};
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::installation::Installation;
use crate::reconcile::{CachedConsumer, CachedSchema, Env, Guarded, RunSettings};
use crate::registry::gate::WriteGate;
use crate::sync::lock;
use crate::telemetry::Metrics;

/// How long running reconciles get to finish at shutdown, if a standby is waiting.
const HANDOVER: Duration = Duration::from_secs(1);

/// The settings of the operator.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The scopes to watch.
    pub scopes: Vec<Scope>,
    /// Whether registries and token endpoints may have link-local addresses.
    pub allow_link_local: bool,
    /// The name of the Lease, with leader election.
    pub lease: Option<String>,
    pub installation: Installation,
    pub tokens: ServiceAccountTokens,
}

/// Whether the watch caches are current and the API server accepts our credentials. Independent of any registry.
#[derive(Clone, Debug, Default)]
pub struct Readiness(Arc<std::sync::Mutex<Weak<Context>>>);

impl Readiness {
    /// Whether the operator can reconcile.
    pub fn is_ready(&self) -> bool {
        self.context().is_some_and(|context| !context.is_rejected() && !context.has_unlisted_kind())
    }

    /// The running controllers' context, once its caches are synced.
    pub(crate) fn context(&self) -> Option<Arc<Context>> {
        lock(&self.0).upgrade()
    }
}

/// Runs all controllers until `stop` is true and running reconciles have finished.
pub async fn run(
    client: Client,
    settings: &Settings,
    metrics: Arc<Metrics>,
    readiness: Readiness,
    stop: watch::Receiver<bool>,
) {
    register_collectors(&metrics, &readiness);
    let mut elector = settings.lease.as_ref().map(|name| Elector::new(&client, name));

    // After losing the lease everything starts again, because caches and state may have missed another leader's work.
    loop {
        let (context, controllers) = start(client.clone(), settings, metrics.clone(), &stop);
        let is_stopped = tokio::select! {
                    biased;
                    () = lead(&context, &readiness, elector.as_mut()) => false,
                    _ = join_all(controllers) => true,
                    () = hand_over(stop.clone(), &context), if settings.lease.is_some() => true,
                    () = config_map_watch::watch(&context, &settings.scopes) => true,
                    () = recount::run(&context) => true,
        () = unlisted::report(&context) => true,
                    () = namespaces::watch(&context), if !settings.installation.is_namespaced => true,
                };

        if let Some(gate) = &context.gate {
            // Close the gate: this replica may no longer write to any registry.
            gate.open_until(None);
        }
        context.env.connections.clear();
        *lock(&readiness.0) = Weak::new();
        if is_stopped {
            break;
        }
    }
    if let Some(elector) = elector {
        elector.release().await;
    }
}

/// Registers the metrics that are read from the caches. They are empty until the caches are synced.
fn register_collectors(metrics: &Metrics, readiness: &Readiness) {
    let for_registries = readiness.clone();
    metrics.collect_registries(move || match for_registries.context() {
        Some(context) => super::metrics::registries(&context),
        None => Vec::new(),
    });

    let for_operator = readiness.clone();
    metrics.collect_operator(move || match for_operator.context() {
        Some(context) => super::metrics::operator(&context),
        None => Default::default(),
    });
}

/// Becomes ready, then the leader. Returns only if the lease is lost.
async fn lead(context: &Arc<Context>, readiness: &Readiness, elector: Option<&mut Elector>) {
    if synced(context).await {
        *lock(&readiness.0) = Arc::downgrade(context);
        tracing::info!("ready: caches are synced");
        if let Some(elector) = elector
            && let Some(gate) = &context.gate
        {
            return elector.lead(gate, || context.enqueue_everything()).await;
        }
    }
    std::future::pending().await
}

/// Returns after shutdown has begun, once the lease can be passed to a standby.
async fn hand_over(mut stop: watch::Receiver<bool>, context: &Context) {
    let _ = stop.wait_for(|stop| *stop).await;
    tokio::time::sleep(HANDOVER).await;
    // A `spec.override` holds this lock for reading while it has lowered a compatibility level. Wait until all are
    // restored.
    drop(context.env.lowered.write().await);
}

/// Builds a context with empty caches, and its controllers. They run when their futures are polled.
fn start(
    client: Client,
    settings: &Settings,
    metrics: Arc<Metrics>,
    stop: &watch::Receiver<bool>,
) -> (Arc<Context>, Vec<BoxFuture<'static, ()>>) {
    let scopes = &settings.scopes;
    let listing = Arc::new(Listing { unlisted: Default::default(), forbidden: Forbidden::among(scopes.len()) });

    // The ClusterSchemaRegistries come first, so theirs is the first cache.
    let mut registry_watches = vec![watch_cluster_registries(&client, settings, &listing)];
    registry_watches.extend(watch_scopes(&client, scopes, &listing));
    let registries = KindSetup::new(registry_watches);
    let cluster_registries = Stores::new(vec![registries.inputs[0].store.clone()], Vec::new());

    let configs = KindSetup::<SubjectConfig>::new(watch_scopes(&client, scopes, &listing));
    let schemas = KindSetup::<CachedSchema>::new(watch_scopes(&client, scopes, &listing));
    let consumers = KindSetup::<CachedConsumer>::new(watch_scopes(&client, scopes, &listing));

    let events = Events::new(client.clone());
    let queues = Queues {
        registries: registries.queue,
        configs: configs.queue,
        schemas: schemas.queue,
        consumers: consumers.queue,
        recounts: Default::default(),
    };
    let cluster = Arc::new(Cluster {
        client,
        listing,
        registries: registries.stores,
        cluster_registries,
        namespaces: Default::default(),
        // A namespaced installation does not watch Namespaces, so there is no list to wait for.
        namespaces_synced: watch::Sender::new(settings.installation.is_namespaced),
        configs: configs.stores,
        schemas: schemas.stores,
        consumers: consumers.stores,
        config_maps: ConfigMaps::default(),
    });
    let context = Arc::new_cyclic(|context: &Weak<Context>| {
        let connections = monitored_connections(context.clone(), settings);
        let env = Env::new(cluster.clone(), connections, RunSettings::OPERATOR);
        let env = Arc::new(Env { installation: settings.installation, ..env });
        let gate = if settings.lease.is_some() { Some(WriteGate::default()) } else { None };
        Context {
            cluster,
            env,
            queues,
            states: States::default(),
            events,
            metrics,
            gate,
            rejected_at: Default::default(),
        }
    });

    let mut all = controllers(&context, registries.inputs, stop);
    all.extend(controllers(&context, configs.inputs, stop));
    all.extend(controllers(&context, schemas.inputs, stop));
    all.extend(controllers(&context, consumers.inputs, stop));
    (context, all)
}

/// Watches the ClusterSchemaRegistries, as SchemaRegistries without a namespace.
fn watch_cluster_registries(
    client: &Client,
    settings: &Settings,
    listing: &Arc<Listing>,
) -> ScopeWatch<SchemaRegistry> {
    let convert = |object: Guarded<ClusterSchemaRegistry>| object.map(|decoded| decoded.0);
    let convert_event = move |event| match event {
        Event::Apply(object) => Event::Apply(convert(object)),
        Event::Delete(object) => Event::Delete(convert(object)),
        Event::InitApply(object) => Event::InitApply(convert(object)),
        Event::Init => Event::Init,
        Event::InitDone => Event::InitDone,
    };
    let events = if settings.installation.is_namespaced {
        stores::no_events()
    } else {
        events(Api::all(client.clone()), listing.clone()).map_ok(convert_event).boxed()
    };
    // The empty namespace stands for the cluster-scoped kind.
    ScopeWatch { scope: Scope::Namespace(String::new()), events }
}

/// Creates the connection pool. Each new connection gets a monitor task, and writes only while this replica leads.
fn monitored_connections(context: Weak<Context>, settings: &Settings) -> Connections {
    let tokens = settings.tokens.clone();
    Connections::new(settings.allow_link_local, move |connection, spec| {
        let Some(context) = context.upgrade() else { return std::future::ready(()).boxed() };
        if let Some(gate) = &context.gate {
            connection.require(gate.clone());
        }
        monitor::run(connection, spec, tokens.clone(), context).boxed()
    })
}
