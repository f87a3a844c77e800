//! Starts and stops the watches, and one controller per kind and scope.

use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures::future::{BoxFuture, join_all};
use futures::{FutureExt, StreamExt};
use kube::Client;
use kube::runtime::controller::{Action, Config};
use kube::runtime::reflector::store::Writer;
use kube::runtime::reflector::{self, Store};
use kube::runtime::watcher::Event;
use kube::runtime::{Controller, Predicate, PredicateConfig, WatchStreamExt, predicates};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::watch;
use tracing::Instrument;

use super::cluster::Cluster;
use super::config_maps::ConfigMaps;
use super::context::{Context, Options, Queues, States};
use super::events::Events;
use super::kind::Kind;
use super::stores::{self, Scope, Stores, watch_kind};
use super::triggers::{Queue, as_triggers};
use super::{config_map_watch, invalid_object, monitor};
use crate::api::{Schema, SchemaRegistry, SubjectConfig};
use crate::reconcile::connection::Connection;
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::object::{ObjectKey, key_of};
use crate::reconcile::pool::Connections;
use crate::reconcile::resources::Guarded;
use crate::telemetry::{Metrics, RegistryFigures};

/// The retry delay after a reconcile panicked.
const AFTER_PANIC: Duration = Duration::from_secs(60);

/// The settings of the operator.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The scopes to watch.
    pub scopes: Vec<Scope>,
}

/// Whether the watch caches are synced. Independent of any registry.
#[derive(Clone, Debug, Default)]
pub struct Readiness(Arc<AtomicBool>);

impl Readiness {
    /// Whether the operator can reconcile.
    pub fn is_ready(&self) -> bool {
        self.0.load(Ordering::Relaxed)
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
    run_with(client, settings, Options::default(), metrics, readiness, stop).await;
}

/// [`run`] with further options.
pub(crate) async fn run_with(
    client: Client,
    settings: &Settings,
    options: Options,
    metrics: Arc<Metrics>,
    readiness: Readiness,
    stop: watch::Receiver<bool>,
) {
    let scopes = &settings.scopes;
    // The empty namespace stands for the cluster-scoped kind.
    let shared = (Scope::Namespace(String::new()), stores::cluster_registry_events(&client));
    let (registries, registry_ends) =
        inputs::<SchemaRegistry>(std::iter::once(shared).chain(sources(&client, scopes)).collect());
    let (configs, config_ends) = inputs::<SubjectConfig>(sources(&client, scopes));
    let (schemas, schema_ends) = inputs::<Schema>(sources(&client, scopes));
    let events = Events::new(client.clone());
    let queues = Queues { registries: registries.1, configs: configs.1, schemas: schemas.1 };
    let cluster = Arc::new(Cluster {
        client,
        registries: registries.0,
        cluster_registries: Stores::new(vec![registry_ends[0].store.clone()], Vec::new()),
        namespaces: Default::default(),
        namespaces_synced: watch::Sender::new(false),
        configs: configs.0,
        schemas: schemas.0,
        config_maps: ConfigMaps::default(),
    });
    let context = Arc::new_cyclic(|context: &Weak<Context>| {
        let context = context.clone();
        let connections = Connections::new(options.allow_link_local, move |connection, spec| match context.upgrade() {
            Some(context) => monitor::run(connection, spec, context).boxed(),
            None => std::future::ready(()).boxed(),
        });
        let env = Arc::new(Env::new(cluster.clone(), connections, RunMode::Continuous));
        Context { cluster, env, queues, states: States::default(), events, metrics }
    });
    let of_context = Arc::downgrade(&context);
    context
        .metrics
        .collect_registries(move || of_context.upgrade().map(|context| figures(&context)).unwrap_or_default());
    let mut all = controllers(&context, registry_ends, &stop);
    all.extend(controllers(&context, config_ends, &stop));
    all.extend(controllers(&context, schema_ends, &stop));
    let others = futures::future::join(
        config_map_watch::watch(&context, scopes),
        crate::controller::namespaces::watch(&context),
    );
    let watching = futures::future::select(join_all(all), others.boxed());
    tokio::pin!(watching);
    tokio::select! {
        _ = &mut watching => return,
        synced = synced(&context) => {
            readiness.0.store(synced, Ordering::Relaxed);
            if synced {
                tracing::info!("ready: caches are synced");
            }
        }
    }
    watching.await;
}

fn figures(context: &Context) -> Vec<RegistryFigures> {
    let figures = |connection: &Arc<Connection>| RegistryFigures {
        namespace: connection.registry.namespace.clone(),
        name: connection.registry.name.clone(),
        is_up: connection.failure().is_none(),
        calls: connection.client.labelled_counts(),
    };
    context.env.connections.all().iter().map(figures).collect()
}

/// Waits for all initial lists, which ownership depends on. Returns false on shutdown.
async fn synced(context: &Context) -> bool {
    context.cluster.registries.synced().await
        && context.cluster.configs.synced().await
        && context.cluster.schemas.synced().await
        && context.cluster.namespaces_synced.subscribe().wait_for(|synced| *synced).await.is_ok()
}

/// The inputs of the controller for one kind and scope.
struct Inputs<K: Kind> {
    events: stores::Events<Guarded<K>>,
    store: Store<Guarded<K>>,
    writer: Writer<Guarded<K>>,
    synced: watch::Sender<bool>,
    queue: UnboundedReceiver<ObjectKey>,
}

type Source<K> = (Scope, stores::Events<Guarded<K>>);

fn sources<K: Kind>(client: &Client, scopes: &[Scope]) -> Vec<Source<K>> {
    scopes.iter().map(|scope| (scope.clone(), stores::events(scope.api(client)))).collect()
}

fn inputs<K: Kind>(sources: Vec<Source<K>>) -> ((Stores<K>, Queue), Vec<Inputs<K>>) {
    let (scopes, streams): (Vec<_>, Vec<_>) = sources.into_iter().unzip();
    let (queue, receivers) = Queue::new(&scopes);
    let (mut stores, mut all_synced, mut inputs) = (Vec::new(), Vec::new(), Vec::new());
    for (events, receiver) in streams.into_iter().zip(receivers) {
        let (store, writer) = reflector::store();
        let (synced, is_synced) = watch::channel(false);
        stores.push(store.clone());
        all_synced.push(is_synced);
        inputs.push(Inputs { events, store, writer, synced, queue: receiver });
    }
    ((Stores::new(stores, all_synced), queue), inputs)
}

fn controllers<K: Kind>(
    context: &Arc<Context>,
    inputs: Vec<Inputs<K>>,
    stop: &watch::Receiver<bool>,
) -> Vec<BoxFuture<'static, ()>> {
    inputs.into_iter().map(|input| controller(context.clone(), input, stop.clone()).boxed()).collect()
}

async fn controller<K: Kind>(context: Arc<Context>, input: Inputs<K>, mut stop: watch::Receiver<bool>) {
    let shared = context.clone();
    let synced = input.synced;
    let stream = watch_kind(input.events, input.writer, move |event| {
        K::on_event(&shared, event);
        let was_synced = matches!(event, Event::InitDone) && synced.send_replace(true);
        if was_synced {
            K::on_relist(&shared);
        }
    });
    // Status writes must not trigger a reconcile.
    let relevant = predicates::generation.combine(predicates::annotations);
    let stream = stream.predicate_filter(relevant, PredicateConfig::default());
    Controller::for_stream(stream, input.store)
        .with_config(Config::default())
        .reconcile_on(as_triggers(input.queue))
        .graceful_shutdown_on(async move {
            // A dropped sender also means shutdown.
            let _ = stop.wait_for(|stop| *stop).await;
        })
        .run(reconcile::<K>, |_, error, _| match *error {}, context)
        .for_each(|_| std::future::ready(()))
        .await;
}

/// Reconciles one object. Catches panics, which would end the controller.
async fn reconcile<K: Kind>(object: Arc<Guarded<K>>, context: Arc<Context>) -> Result<Action, Infallible> {
    if !synced(&context).await {
        return Ok(Action::await_change());
    }
    let key = key_of(&*object);
    let span = tracing::info_span!("reconcile", kind = %K::kind(&()), namespace = %key.namespace, name = %key.name);
    let started = Instant::now();
    let work = async {
        match &object.0 {
            Ok(object) => object.reconcile(&context).await,
            Err(invalid) => invalid_object::report::<K>(invalid, &context).await,
        }
    };
    let ended = AssertUnwindSafe(work).catch_unwind().instrument(span.clone()).await;
    context.metrics.looked(&K::kind(&()), started.elapsed(), ended.is_ok());
    Ok(ended.unwrap_or_else(|_| {
        span.in_scope(|| tracing::error!("reconcile panicked, which is a bug in the operator; retrying in a minute"));
        Action::requeue(AFTER_PANIC)
    }))
}
