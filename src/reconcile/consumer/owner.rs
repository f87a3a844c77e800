//! Derives a consumer's state from the Schema that manages its subject. Makes no request.
//!
//! A converged Schema already checks its subject for drift, so its consumers follow its status instead of polling.

use super::readability::versions_in_data;
use crate::api::{
    Enforcement, Follow, Level, ManagedKind, Management, Reason, Role, SchemaConsumer, SchemaConsumerStatus,
    SchemaStatus, WaitingChange, condition, find_condition,
};
use crate::reconcile::common::messages::versions;
use crate::reconcile::index::consumers::Producer;
use crate::reconcile::schema::report::consumers::is_held;
use crate::reconcile::schema::report::status::is_converged;
use crate::reconcile::{Env, ObjectKey, has_reason, key_of};
use crate::schema::Version;

/// The Schema that owns a consumer's subject.
#[derive(Clone, Debug)]
pub struct OwningSchema {
    pub key: ObjectKey,
    /// Whether this cluster registers the Schema's changes. If another one does, a hold here has no effect.
    pub is_written_here: bool,
    /// The consumer's enforcement towards this Schema.
    pub enforcement: Enforcement,
    /// Whether a change is under way, which may make the consumer readable.
    pub is_changing: bool,
    /// Whether the Schema is converged, and its status agrees with the consumer's on the latest version and the level.
    pub confirms: bool,
    /// The latest version in the Schema's status.
    pub latest_version: Option<i64>,
    /// The subject's state according to the Schema, if that is converged.
    pub reported: Option<LatestInStatus>,
    pub waiting_change: Option<WaitingChange>,
}

/// A subject's latest version and level.
#[derive(Clone, Copy, Debug)]
pub struct LatestInStatus {
    pub version: i64,
    pub id: i64,
    pub level: Option<Level>,
}

impl LatestInStatus {
    fn of(status: &SchemaStatus) -> Option<LatestInStatus> {
        let level = status.compatibility.as_ref().and_then(|compatibility| compatibility.level);
        Some(LatestInStatus { version: status.latest_version?, id: status.id?, level })
    }
}

/// Finds the owner of a consumer's subject. `status` is the consumer's newest status.
pub fn find(consumer: &SchemaConsumer, status: &SchemaConsumerStatus, env: &Env) -> Option<OwningSchema> {
    let claim = env.consumer_claimant(consumer);
    let id = env.registry_id_at(&claim.registry);
    let owner = id.and_then(|id| env.claimants(ManagedKind::Schema, &claim.subject, &id).into_iter().next());
    // While its registry or subject is not identified, a consumer knows a Schema only by the change that it holds.
    let key = owner.or_else(|| env.index().consumers.schema_held_by(&claim.object).cloned())?;
    let only_observes = |producer: &Producer<'_>| {
        let spec = &producer.registry.spec;
        spec.management == Management::Observe || spec.role == Some(Role::Replica)
    };
    // A dry run observes every registry.
    let is_written_here = !env.run.carries_out_plans || env.with_producer(&key, only_observes) != Some(true);
    let enforcement = env.with_producer(&key, |producer| {
        env.enforcement(consumer.spec.enforcement(), &claim.object.namespace, producer)
    });
    env.with_schema(&key, |schema| {
        let own = schema.status.as_ref();
        let conditions = own.map_or(&[][..], |status| &status.conditions);
        let is_unobserved = own.is_none_or(|status| status.observed_generation != schema.metadata.generation);
        let is_held = own.is_some_and(is_held) && schema.metadata.deletion_timestamp.is_none();
        OwningSchema {
            key: key.clone(),
            is_written_here,
            enforcement: enforcement.filter(|_| is_written_here).unwrap_or_default(),
            is_changing: (is_unobserved && !has_reason(conditions, Reason::Paused))
                || find_condition(conditions, condition::RECONCILING).is_some(),
            confirms: is_converged(schema) && own.is_some_and(|own| has_seen_the_same(consumer, status, own)),
            latest_version: own.and_then(|status| status.latest_version),
            reported: own.filter(|_| is_converged(schema)).and_then(LatestInStatus::of),
            waiting_change: waiting_change(&key, is_held, &key_of(consumer), status, env).filter(|_| is_written_here),
        }
    })
}

fn waiting_change(
    schema: &ObjectKey,
    is_held: bool,
    consumer: &ObjectKey,
    status: &SchemaConsumerStatus,
    env: &Env,
) -> Option<WaitingChange> {
    match env.index().consumers.blocking_consumers(schema) {
        Some(blocking_consumers) => blocking_consumers.get(consumer).cloned(),
        // After a restart, the Schema may not have been reconciled yet.
        None => status.waiting_change.clone().filter(|_| is_held),
    }
}

/// Whether a consumer's result is for the latest version and the level that a Schema reports.
pub fn has_seen_the_same(consumer: &SchemaConsumer, status: &SchemaConsumerStatus, schema: &SchemaStatus) -> bool {
    let level = schema.compatibility.as_ref().and_then(|compatibility| compatibility.level);
    (status.latest_version, status.id) == (schema.latest_version, schema.id)
        && (consumer.spec.oldest_version.is_some() || status.level == level)
}

/// Whether the consumer's status covers exactly the versions that it needs out of `live`. One may have been deleted.
pub fn has_checked(consumer: &SchemaConsumer, status: &SchemaConsumerStatus, live: &[Version]) -> bool {
    versions_in_data(&consumer.spec, "", live, status.level).ok().map(versions) == status.checked_versions
}

/// Whether status has a verdict for the current spec.
pub fn has_verdict(consumer: &SchemaConsumer, status: &SchemaConsumerStatus) -> bool {
    (status.observed_generation, &status.observed_uid) == (consumer.metadata.generation, &consumer.metadata.uid)
        && [Reason::Readable, Reason::Unreadable].into_iter().any(|reason| has_reason(&status.conditions, reason))
}

/// Whether the registry has to be polled for a consumer, because no watch would show that its status is outdated.
pub fn needs_polling(consumer: &SchemaConsumer, env: &Env) -> bool {
    let follows_subject = consumer
        .spec
        .references
        .iter()
        .any(|reference| reference.follow == Follow::Always && reference.subject.is_some());
    let Some(status) = consumer.status.as_ref().filter(|status| has_verdict(consumer, status)) else { return true };
    follows_subject || status.alias_of.is_some() || !find(consumer, status, env).is_some_and(|owner| owner.confirms)
}
