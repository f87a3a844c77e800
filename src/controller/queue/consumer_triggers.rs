//! Keeps consumers and the Schemas of their subjects in step: a change to one side enqueues the other.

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
            Ok(consumer) => {
                let is_edited =
                    consumer.status.as_ref().and_then(|it| it.observed_generation) != consumer.metadata.generation;
                let is_restored = consumer
                    .status
                    .as_ref()
                    .is_some_and(|it| !it.conditions.is_empty() && it.observed_uid != consumer.metadata.uid);
                if (index(context, consumer) && is_edited) || is_restored {
                    context.recheck_consumers([key_of(object)]);
                }
            }
            Err(_) => mark_undecodable(context, key_of(object)),
        },
        Event::Delete(object) => {
            context.env.index().consumers.note_deletion(&key_of(object), Instant::now());
            remove(context, &key_of(object));
            lock(&context.states.unreadable).remove(&("SchemaConsumer".to_owned(), key_of(object)));
        }
        // The cache is replaced only at `InitDone`.
        Event::Init | Event::InitApply(_) => {}
        Event::InitDone => {
            let known = context.env.index().consumers.keys();
            let is_gone = |key: &&ObjectKey| context.cluster.consumers.get(key).is_none();
            known.iter().filter(is_gone).for_each(|key| remove(context, key));
            for object in context.cluster.consumers.all().iter().filter(|object| object.0.is_err()) {
                mark_undecodable(context, key_of(&**object));
            }
            rebuild_index(context, |_| true);
        }
    }
}

/// Indexes the consumers of some registry resources again, because their subjects depend on `spec.context`.
pub fn rebuild_index(context: &Context, is_affected: impl Fn(&ObjectKey) -> bool) {
    for consumer in context.cluster.consumers.all().iter().flat_map(|it| &it.0) {
        if is_affected(&key_of(consumer).registry(&consumer.spec.registry_ref)) {
            index(context, consumer);
        }
    }
}

/// Updates a consumer's index entry. Returns whether anything that a verdict depends on has changed.
fn index(context: &Context, consumer: &SchemaConsumer) -> bool {
    let claimant = context.env.consumer_claimant(consumer);
    let subjects = context.env.index().consumers.set(consumer, claimant);
    subjects.iter().for_each(|subject| enqueue_producers(context, subject));
    !subjects.is_empty()
}

fn mark_undecodable(context: &Context, key: ObjectKey) {
    remove(context, &key);
    context.env.index().consumers.undecodable.insert(key);
}

fn remove(context: &Context, key: &ObjectKey) {
    let subject = context.env.index().consumers.remove(key, Instant::now());
    context.states.consumers.forget(key);
    subject.iter().for_each(|subject| enqueue_producers(context, subject));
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
        if context.states.schemas.contains(&key) && context.env.with_schema(&key, recount::is_sufficient) == Some(true)
        {
            context.queues.recounts.enqueue(key);
        } else {
            context.queues.schemas.enqueue(key);
        }
    }
}

/// Enqueues the consumers of a Schema that changed, or was deleted if `schema` is None. Call it while the Schema's
/// claim is still indexed.
pub fn on_producer(context: &Context, key: &ObjectKey, schema: Option<&Schema>) {
    let is_news = context.env.index().consumers.note_producer(key, schema);
    if !context.is_listed() {
        return;
    }
    context.queues.recounts.enqueue(key.clone());
    if !is_news {
        return;
    }
    let referrers = context.env.index().consumers.uses.users(&Dependency::Schema(key.clone()));
    context.recheck_consumers(referrers);
    let reported = schema.and_then(|it| it.status.as_ref()).filter(|it| !it.conditions.is_empty());
    // A deletion policy may have deleted the subject.
    let is_outdated = |consumer: &SchemaConsumer, own: &SchemaConsumerStatus| {
        schema.is_none() || reported.is_some_and(|it| !has_seen_the_same(consumer, own, it))
    };
    let (outdated, others) = partition(context, key, is_outdated);
    context.recheck_consumers(outdated);
    // Their enforcement, and whether they may still become readable, depend on the Schema too.
    context.queues.consumers.enqueue_all(others);
}

/// Rechecks the consumers that lost a version, according to the live versions that a Schema has just read.
pub fn on_versions(context: &Context, schema: &ObjectKey, live: &[Version]) {
    let latest = live.last().map(|it| it.number());
    let lost_version = |consumer: &SchemaConsumer, own: &SchemaConsumerStatus| {
        own.latest_version == latest && !has_checked(consumer, own, live)
    };
    context.recheck_consumers(partition(context, schema, lost_version).0);
}

/// The consumers of a Schema's subject for which a predicate holds, and the others.
fn partition(
    context: &Context,
    schema: &ObjectKey,
    holds: impl Fn(&SchemaConsumer, &SchemaConsumerStatus) -> bool,
) -> (Vec<ObjectKey>, Vec<ObjectKey>) {
    let env = &context.env;
    let Some(claim) = env.index().schemas.claimant(schema).cloned() else { return Default::default() };
    let all = env.index().consumers.subjects.of_subject(&claim.subject);
    let counted = (!all.is_empty()).then(|| env.with_producer(schema, |producer| env.consumers(producer)));
    let all = counted.flatten().unwrap_or(all);
    all.into_iter().partition(|key| {
        env.with_consumer(key, |it| it.status.as_ref().is_some_and(|own| holds(it, own))) == Some(true)
    })
}
