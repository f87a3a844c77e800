//! The controller of one kind and scope: turns watch events and queue entries into reconciles.

use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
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

use super::invalid_object;
use super::kind::Kind;
use super::lanes::{Lane, Lanes};
use super::triggers::{Queue, as_triggers};
use crate::controller::cache::forbidden::{Forbidden, namespace_events};
use crate::controller::cache::stores::{self, Scope, Stores, watch_kind};
use crate::controller::context::Context;
use crate::reconcile::{CachedSchema, Guarded, ObjectKey, key_of};
use crate::sync::lock;

/// Bounds the burst of reconciles at start-up. Far above the per-registry limit, so that slow registries do not use it
/// up.
const MAX_RUNNING: u16 = 1024;
/// The retry delay after a reconcile panicked.
const AFTER_PANIC: Duration = Duration::from_secs(60);

/// The retry delay while another kind of the namespace cannot be listed.
const WHILE_FORBIDDEN: Duration = Duration::from_secs(5);

/// Waits for all initial lists, which ownership and the verdicts on consumers depend on. Returns false on shutdown.
pub async fn synced(context: &Context) -> bool {
    context.cluster.registries.synced().await
        && context.cluster.configs.synced().await
        && context.cluster.schemas.synced().await
        && context.cluster.consumers.synced().await
        && context.cluster.namespaces_synced.subscribe().wait_for(|synced| *synced).await.is_ok()
}

/// The inputs of the controller for one kind and scope.
pub struct Inputs<K: Kind> {
    events: stores::Events<Guarded<K>>,
    pub store: Store<Guarded<K>>,
    writer: Writer<Guarded<K>>,
    synced: watch::Sender<bool>,
    queue: UnboundedReceiver<ObjectKey>,
}

type Source<K> = (Scope, stores::Events<Guarded<K>>);

pub fn sources<K: Kind>(client: &Client, scopes: &[Scope], forbidden: &Arc<Forbidden>) -> Vec<Source<K>> {
    let events = |scope: &Scope| match scope {
        Scope::Namespace(name) if scopes.len() > 1 => namespace_events(scope.api(client), name, forbidden.clone()),
        _ => stores::events(scope.api(client)),
    };
    scopes.iter().map(|scope| (scope.clone(), events(scope))).collect()
}

pub fn inputs<K: Kind>(sources: Vec<Source<K>>) -> ((Stores<K>, Queue), Vec<Inputs<K>>) {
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

pub fn controllers<K: Kind>(
    context: &Arc<Context>,
    inputs: Vec<Inputs<K>>,
    stop: &watch::Receiver<bool>,
) -> Vec<BoxFuture<'static, ()>> {
    inputs.into_iter().map(|input| controller(context.clone(), input, stop.clone()).boxed()).collect()
}

async fn controller<K: Kind>(context: Arc<Context>, input: Inputs<K>, mut stop: watch::Receiver<bool>) {
    let shared = context.clone();
    let synced = input.synced;
    let (of_errors, lanes) = (context.clone(), Arc::new(Lanes::default()));
    let events = futures::TryStreamExt::inspect_err(input.events, move |error| {
        if stores::is_rejection(error) {
            *lock(&of_errors.rejected_at) = Some(std::time::Instant::now());
        }
    });
    let stream = watch_kind(events.boxed(), input.writer, move |event| {
        K::on_event(&shared, event);
        let was_synced = matches!(event, Event::InitDone) && synced.send_replace(true);
        if was_synced {
            // After a relist, triggers may have fired before the store had the objects. Schemas may also be waiting for
            // a SubjectConfig that is gone.
            enqueue_unconverged::<K>(&shared);
            enqueue_unconverged::<CachedSchema>(&shared);
        }
    });
    // Status writes must not trigger a reconcile.
    let relevant = predicates::generation.combine(predicates::annotations);
    let stream = stream.predicate_filter(relevant, PredicateConfig::default());
    Controller::for_stream(stream, input.store)
        .with_config(Config::default().concurrency(MAX_RUNNING))
        .reconcile_on(as_triggers(input.queue))
        .graceful_shutdown_on(async move {
            // A dropped sender also means shutdown.
            let _ = stop.wait_for(|stop| *stop).await;
        })
        .run(move |object, context| admit::<K>(object, context, lanes.clone()), |_, error, _| match *error {}, context)
        .for_each(|_| std::future::ready(()))
        .await;
}

fn enqueue_unconverged<K: Kind>(context: &Context) {
    let (store, queue) = K::parts(context);
    queue.enqueue_all(store.keys_where(|it| it.lane().is_none_or(|(_, is_converged)| !is_converged)));
}

/// Starts a reconcile if this replica leads and the object's lane has room. Otherwise the object is enqueued later.
async fn admit<K: Kind>(
    object: Arc<Guarded<K>>,
    context: Arc<Context>,
    lanes: Arc<Lanes>,
) -> Result<Action, Infallible> {
    if !context.is_leader() || !synced(&context).await {
        return Ok(Action::await_change());
    }
    // If a namespace has only just become accessible again, its other kinds may not be listed yet.
    if context.cluster.forbidden.contains(&key_of(&*object).namespace) {
        return Ok(Action::requeue(WHILE_FORBIDDEN));
    }
    // Deletions bypass the lanes, so that a finalizer does not queue behind an unavailable registry.
    let lane = object.0.as_ref().ok().filter(|it| it.meta().deletion_timestamp.is_none()).and_then(K::lane);
    let lane = lane.and_then(|(registry, is_converged)| {
        // Wider than the registry's limit, so that status writes overlap with registry requests.
        let width = context.env.with_registry(&registry, |it| it.spec.limits.max_in_flight.unsigned_abs() + 32)?;
        Some(Lane { registry, is_converged, width: width as usize })
    });
    let later = context.clone();
    let enqueue = move |key: &ObjectKey| {
        let (store, queue) = K::parts(&later);
        store.get(key).inspect(|_| queue.enqueue(key.clone())).is_some()
    };
    match lane.map(|lane| lanes.enter(key_of(&*object), lane, enqueue)) {
        Some(None) => Ok(Action::await_change()),
        _permit => Box::pin(reconcile(object, context)).await,
    }
}

/// Reconciles one object. Catches panics, which would end the controller.
async fn reconcile<K: Kind>(object: Arc<Guarded<K>>, context: Arc<Context>) -> Result<Action, Infallible> {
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
