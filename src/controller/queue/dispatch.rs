//! The controller of one kind and scope: turns watch events and queue entries into reconciles.

use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, TryStreamExt};
use kube::runtime::controller::{Action, Config};
use kube::runtime::reflector::store::Writer;
use kube::runtime::reflector::{self, Store};
use kube::runtime::watcher::Event;
use kube::runtime::{Controller, Predicate, PredicateConfig, WatchStreamExt, predicates};
use kube::{Client, Resource};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::watch;
use tracing::Instrument;

use super::invalid_object;
use super::kind::{Kind, Scheduling};
use super::lanes::{Lane, Lanes};
use super::triggers::{Queue, as_triggers};
use crate::controller::cache::stores::{self, Scope, Stores, watch_kind};
use crate::controller::cache::watch::{Listing, events};
use crate::controller::context::Context;
use crate::reconcile::{CachedSchema, Guarded, ObjectKey, key_of};
use crate::sync::lock;

/// Bounds the burst of reconciles at start-up. Far above the per-registry limit, so that slow registries do not use it
/// up.
const MAX_RUNNING: u16 = 1024;
/// A lane is this much wider than the registry's limit, so that status writes overlap with registry requests.
const EXTRA_LANE_WIDTH: u32 = 32;
/// The retry delay after a reconcile panicked.
const AFTER_PANIC: Duration = Duration::from_secs(60);

/// The retry delay while a kind cannot be listed.
const WHILE_UNLISTED: Duration = Duration::from_secs(5);

/// Waits for all initial lists, which ownership and the verdicts on consumers depend on. Returns false on shutdown.
pub async fn synced(context: &Context) -> bool {
    context.cluster.registries.synced().await
        && context.cluster.configs.synced().await
        && context.cluster.schemas.synced().await
        && context.cluster.consumers.synced().await
        && context.cluster.namespaces_synced.subscribe().wait_for(|synced| *synced).await.is_ok()
}

/// The inputs of the controller for one kind and scope.
pub struct ControllerInputs<K: Kind> {
    events: stores::Events<Guarded<K>>,
    pub store: Store<Guarded<K>>,
    writer: Writer<Guarded<K>>,
    synced: watch::Sender<bool>,
    queue: UnboundedReceiver<ObjectKey>,
}

/// The watch of one kind in one scope.
pub struct ScopeWatch<K> {
    pub scope: Scope,
    pub events: stores::Events<Guarded<K>>,
}

/// Creates one watch per scope.
pub fn watch_scopes<K: Kind>(client: &Client, scopes: &[Scope], listing: &Arc<Listing>) -> Vec<ScopeWatch<K>> {
    let watch = |scope: &Scope| ScopeWatch { scope: scope.clone(), events: events(scope.api(client), listing.clone()) };
    scopes.iter().map(watch).collect()
}

/// The caches and the queue of one kind, and the inputs of the controllers that serve them.
pub struct KindSetup<K: Kind> {
    pub stores: Stores<K>,
    pub queue: Queue,
    /// One per watch, in the same order.
    pub inputs: Vec<ControllerInputs<K>>,
}

impl<K: Kind> KindSetup<K> {
    pub fn new(watches: Vec<ScopeWatch<K>>) -> Self {
        let mut queue = Queue::default();
        let mut stores = Vec::new();
        let mut all_synced = Vec::new();
        let mut inputs = Vec::new();
        for ScopeWatch { scope, events } in watches {
            let (store, writer) = reflector::store();
            let (synced, is_synced) = watch::channel(false);
            stores.push(store.clone());
            all_synced.push(is_synced);
            inputs.push(ControllerInputs { events, store, writer, synced, queue: queue.add_scope(scope) });
        }
        KindSetup { stores: Stores::new(stores, all_synced), queue, inputs }
    }
}

pub fn controllers<K: Kind>(
    context: &Arc<Context>,
    inputs: Vec<ControllerInputs<K>>,
    stop: &watch::Receiver<bool>,
) -> Vec<BoxFuture<'static, ()>> {
    inputs.into_iter().map(|input| controller(context.clone(), input, stop.clone()).boxed()).collect()
}

async fn controller<K: Kind>(context: Arc<Context>, input: ControllerInputs<K>, mut stop: watch::Receiver<bool>) {
    let error_context = context.clone();
    let events = input.events.inspect_err(move |error| {
        if stores::is_rejection(error) {
            *lock(&error_context.rejected_at) = Some(Instant::now());
        }
    });

    let event_context = context.clone();
    let synced = input.synced;
    let stream = watch_kind(events.boxed(), input.writer, move |event| on_event(&event_context, event, &synced));

    // Status writes must not trigger a reconcile. `kubectl replace` drops the finalizer without a new generation.
    let lost_finalizer = |object: &Guarded<K>| Some(u64::from(object.0.as_ref().is_ok_and(K::has_lost_finalizer)));
    let relevant = predicates::generation.combine(predicates::annotations).combine(lost_finalizer);
    let stream = stream.predicate_filter(relevant, PredicateConfig::default());

    let lanes = Arc::new(Lanes::default());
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

/// Passes a watch event to its kind, and marks the cache as synced at the end of a list.
fn on_event<K: Kind>(context: &Context, event: &Event<Guarded<K>>, synced: &watch::Sender<bool>) {
    K::on_event(context, event);
    if !matches!(event, Event::InitDone) {
        return;
    }

    let is_relist = synced.send_replace(true);
    if is_relist {
        // Triggers may have fired before the store had the objects. Schemas may also be waiting for a SubjectConfig
        // that is gone.
        enqueue_unconverged::<K>(context);
        enqueue_unconverged::<CachedSchema>(context);
    }
}

fn enqueue_unconverged<K: Kind>(context: &Context) {
    let (store, queue) = K::cache_and_queue(context);
    let is_converged = |object: &K| object.scheduling().is_some_and(|scheduling| scheduling.is_converged);
    queue.enqueue_all(store.keys_where(|object| !is_converged(object)));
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
    if lacks_a_list(&object, &context) {
        return Ok(Action::requeue(WHILE_UNLISTED));
    }

    let _permit = match lane_of(&object, &context) {
        Some(lane) => {
            let context = context.clone();
            let enqueue = move |key: &ObjectKey| enqueue_if_cached::<K>(&context, key);
            let Some(permit) = lanes.enter(key_of(&*object), lane, enqueue) else {
                return Ok(Action::await_change());
            };
            Some(permit)
        }
        None => None,
    };
    Box::pin(reconcile(object, context)).await
}

/// Whether the caches may lack a resource that would hold this object's writes.
fn lacks_a_list<K: Kind>(object: &Guarded<K>, context: &Context) -> bool {
    let Listing { unlisted, forbidden } = &*context.cluster.listing;
    // While the CRDs are being deleted, the last of them waits for our finalizers.
    let is_deleting = object.meta().deletion_timestamp.is_some();
    let lacks_a_kind = if is_deleting { unlisted.may_hide_resources() } else { !unlisted.is_empty() };
    // If a namespace has only just become accessible again, its other kinds may not be listed yet.
    lacks_a_kind || forbidden.contains(&key_of(object).namespace)
}

/// Returns the lane that limits the object's reconciles, or None if they start at once.
fn lane_of<K: Kind>(object: &Guarded<K>, context: &Context) -> Option<Lane> {
    let Ok(decoded) = &object.0 else { return None };
    // Deletions bypass the lanes, so that a finalizer does not queue behind an unavailable registry.
    if decoded.meta().deletion_timestamp.is_some() {
        return None;
    }

    let Scheduling { registry, is_converged } = decoded.scheduling()?;
    let max_in_flight = context.env.with_registry(&registry, |resource| resource.spec.limits.max_in_flight)?;
    let width = max_in_flight.unsigned_abs() + EXTRA_LANE_WIDTH;
    Some(Lane { registry, is_converged, width: width as usize })
}

/// Enqueues an object. Returns false if it has been deleted.
fn enqueue_if_cached<K: Kind>(context: &Context, key: &ObjectKey) -> bool {
    let (store, queue) = K::cache_and_queue(context);
    let is_cached = store.get(key).is_some();
    if is_cached {
        queue.enqueue(key.clone());
    }
    is_cached
}

/// Reconciles one object. Catches panics, which would end the controller.
async fn reconcile<K: Kind>(object: Arc<Guarded<K>>, context: Arc<Context>) -> Result<Action, Infallible> {
    let key = key_of(&*object);
    // In a JSON log, `name` is taken by the name of the span.
    let span = tracing::info_span!("reconcile", kind = %K::kind(&()), namespace = %key.namespace, resource = %key.name);
    let started = Instant::now();
    // Boxed, because a debug build copies this large future onto the stack once for each wrapper, and overflows it.
    let work = Box::pin(async {
        match &object.0 {
            Ok(object) => object.reconcile(&context).await,
            Err(invalid) => invalid_object::report::<K>(invalid, &context).await,
        }
    });
    let ended = AssertUnwindSafe(work).catch_unwind().instrument(span.clone()).await;
    context.metrics.looked(&K::kind(&()), started.elapsed(), ended.is_ok());
    Ok(ended.unwrap_or_else(|_| {
        span.in_scope(|| tracing::error!("reconcile panicked, which is a bug in the operator; retrying in a minute"));
        Action::requeue(AFTER_PANIC)
    }))
}
