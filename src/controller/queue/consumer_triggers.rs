//! Keeps consumers and the Schemas of their subjects in step: a change to one side enqueues the other.
//!
//! A consumer that is only enqueued may reuse its last result. `recheck_consumers` makes it read the registry again.

use kube::runtime::watcher::Event;
use tokio::time::Instant;

use crate::api::{Schema, SchemaConsumer, SchemaConsumerStatus};
use crate::controller::context::Context;
use crate::controller::schema::recount;
use crate::reconcile::consumer::owner::{has_checked, has_seen_the_same};
use crate::reconcile::index::dependencies::Dependency;
use crate::reconcile::{CachedConsumer, Guarded, ObjectKey, key_of};
use crate::schema::Version;
use crate::sync::lock;

pub fn on_consumer(context: &Context, event: &Event<Guarded<CachedConsumer>>) {
    match event {
        Event::Apply(object) => match &object.0 {
            Ok(consumer) => consumer_applied(context, consumer),
            Err(_) => mark_undecodable(context, key_of(object)),
        },
        Event::Delete(object) => consumer_deleted(context, key_of(object)),
        // The cache is replaced only at `InitDone`.
        Event::Init | Event::InitApply(_) => {}
        Event::InitDone => consumers_listed(context),
    }
}

fn consumer_applied(context: &Context, consumer: &SchemaConsumer) {
    let status = consumer.status.as_ref();
    let is_edited = status.and_then(|status| status.observed_generation) != consumer.metadata.generation;
    // A status that was written for another uid comes from a backup of the cluster.
    let is_restored =
        status.is_some_and(|status| !status.conditions.is_empty() && status.observed_uid != consumer.metadata.uid);

    let has_changed = update_index(context, consumer);
    if (has_changed && is_edited) || is_restored {
        context.recheck_consumers([key_of(consumer)]);
    }
}

fn consumer_deleted(context: &Context, key: ObjectKey) {
    context.env.index().consumers.note_deletion(&key, Instant::now());
    remove(context, &key);
    lock(&context.states.undecodable).remove(&("SchemaConsumer".to_owned(), key));
}

/// Forgets the consumers that a new list no longer contains, and indexes the others again.
fn consumers_listed(context: &Context) {
    let known = context.env.index().consumers.keys();
    for key in known {
        if context.cluster.consumers.get(&key).is_none() {
            remove(context, &key);
        }
    }
    for object in context.cluster.consumers.all() {
        if object.0.is_err() {
            mark_undecodable(context, key_of(&*object));
        }
    }
    rebuild_index(context, |_| true);
}

/// Indexes the consumers of some registry resources again, because their subjects depend on `spec.context`.
pub fn rebuild_index(context: &Context, is_affected: impl Fn(&ObjectKey) -> bool) {
    for object in context.cluster.consumers.all() {
        // The watch records undecodable consumers separately.
        let Ok(consumer) = &object.0 else { continue };
        if is_affected(&key_of(consumer).registry(&consumer.spec.registry_ref)) {
            update_index(context, consumer);
        }
    }
}

/// Updates a consumer's index entry. Returns whether anything that a verdict depends on has changed.
fn update_index(context: &Context, consumer: &SchemaConsumer) -> bool {
    let claimant = context.env.consumer_claimant(consumer);
    let subjects = context.env.index().consumers.set(consumer, claimant);
    for subject in &subjects {
        enqueue_producers(context, subject);
    }
    !subjects.is_empty()
}

fn mark_undecodable(context: &Context, key: ObjectKey) {
    remove(context, &key);
    context.env.index().consumers.undecodable.insert(key);
}

fn remove(context: &Context, key: &ObjectKey) {
    let subject = context.env.index().consumers.remove(key, Instant::now());
    context.states.consumers.forget(key);
    if let Some(subject) = subject {
        enqueue_producers(context, &subject);
    }
}

/// Enqueues a subject's Schemas, or only their count of consumers if nothing else can change.
fn enqueue_producers(context: &Context, subject: &str) {
    // Nothing to do before the initial lists finish, because all reconciles wait for them.
    if !context.is_listed() {
        return;
    }
    let schemas = context.env.index().schemas.of_subject(subject);
    for key in schemas {
        // Missing state means that a reconcile is running, and it may be about to write an outdated status.
        let is_idle = context.states.schemas.contains(&key);
        if is_idle && context.env.with_schema(&key, recount::is_sufficient) == Some(true) {
            context.queues.recounts.enqueue(key);
        } else {
            context.queues.schemas.enqueue(key);
        }
    }
}

/// Enqueues the consumers of a Schema that changed, or was deleted if `schema` is None. Call it before the Schema is
/// removed from the index, where its subject is looked up.
pub fn on_producer(context: &Context, key: &ObjectKey, schema: Option<&Schema>) {
    let affects_consumers = context.env.index().consumers.note_producer(key, schema);
    if !context.is_listed() {
        return;
    }
    context.queues.recounts.enqueue(key.clone());
    if !affects_consumers {
        return;
    }
    let referrers = context.env.index().consumers.uses.users(&Dependency::Schema(key.clone()));
    context.recheck_consumers(referrers);

    let (outdated, others) = partition(context, key, |consumer, status| is_outdated(consumer, status, schema));
    context.recheck_consumers(outdated);
    // Their enforcement, and whether they may still become readable, depend on the Schema too.
    context.queues.consumers.enqueue_all(others);
}

/// Whether a consumer's status is outdated by its producer's status, or by its deletion if `producer` is None.
fn is_outdated(consumer: &SchemaConsumer, status: &SchemaConsumerStatus, producer: Option<&Schema>) -> bool {
    // A deletion policy may have deleted the subject.
    let Some(producer) = producer else { return true };
    let Some(producer_status) = &producer.status else { return false };
    !producer_status.conditions.is_empty() && !has_seen_the_same(consumer, status, producer_status)
}

/// Rechecks the consumers that know the latest version, but checked other versions than the `live` ones that a Schema
/// has just read. That happens when an older version is deleted.
pub fn on_versions(context: &Context, schema: &ObjectKey, live: &[Version]) {
    let latest = live.last().map(|version| version.number());
    let (outdated, _) = partition(context, schema, |consumer, status| {
        status.latest_version == latest && !has_checked(consumer, status, live)
    });
    context.recheck_consumers(outdated);
}

/// Splits the consumers of a Schema's subject into those that have a status and match `predicate`, and the others.
fn partition(
    context: &Context,
    schema: &ObjectKey,
    predicate: impl Fn(&SchemaConsumer, &SchemaConsumerStatus) -> bool,
) -> (Vec<ObjectKey>, Vec<ObjectKey>) {
    let matches =
        |consumer: &SchemaConsumer| consumer.status.as_ref().is_some_and(|status| predicate(consumer, status));
    consumers_of(context, schema).into_iter().partition(|key| context.env.with_consumer(key, matches) == Some(true))
}

/// Returns the consumers of a Schema's subject. Without its registry resource, that is all that name the subject.
fn consumers_of(context: &Context, schema: &ObjectKey) -> Vec<ObjectKey> {
    let env = &context.env;
    let Some(claim) = env.index().schemas.claimant(schema).cloned() else { return Vec::new() };
    let in_any_registry = env.index().consumers.subjects.of_subject(&claim.subject);
    if in_any_registry.is_empty() {
        return Vec::new();
    }
    env.with_producer(schema, |producer| env.consumers(producer)).unwrap_or(in_any_registry)
}
