//! Finds the consumers of a subject, and decides which of them may block its Schema.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use super::dependencies::Dependency;
use super::ownership::Claimant;
use crate::api::{Enforcement, ManagedKind, Reason, SchemaConsumer, SchemaRegistry};
use crate::reconcile::bindings::access::denial;
use crate::reconcile::bindings::registries::Access;
use crate::reconcile::bindings::request::Request;
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::{Env, ObjectKey, RegistryFailure, Result, key_of};
use crate::schema::Subject;

/// A Schema, with the registry resource and the subject that it writes to.
pub struct Producer<'a> {
    pub key: ObjectKey,
    pub registry: &'a SchemaRegistry,
    /// Without the default context.
    pub subject: &'a str,
}

impl Env {
    /// Applies a function to an indexed Schema, if its registry resource exists.
    pub fn with_producer<T>(&self, schema: &ObjectKey, read: impl FnOnce(&Producer<'_>) -> T) -> Option<T> {
        let Claimant { object: key, registry, subject, .. } = self.index().schemas.claimant(schema).cloned()?;
        self.with_registry(&registry, |registry| read(&Producer { key, registry, subject: &subject }))
    }

    /// The consumers of a Schema's subject. A blocking consumer also counts if it is not
    /// known whether it reads this subject, because its registry is unknown or it cannot be decoded.
    pub fn consumers(&self, producer: &Producer<'_>) -> Vec<ObjectKey> {
        let claims = self.index().consumers.subjects.claims_on(producer.subject);
        let mut undecodable = self.index().consumers.undecodable.clone();
        undecodable.retain(|key| self.enforcement_of(key, producer) == Enforcement::Block);
        self.those_that_count(producer, claims).into_iter().chain(undecodable).collect()
    }

    /// The consumers of other subjects whose schemas reference this Schema or its subject.
    pub fn referring_consumers(&self, producer: &Producer<'_>) -> Vec<ObjectKey> {
        let targets = [Dependency::Subject(producer.subject.to_owned()), Dependency::Schema(producer.key.clone())];
        let users: BTreeSet<_> = targets.iter().flat_map(|target| self.index().consumers.uses.users(target)).collect();
        let claims = users.iter().filter_map(|key| self.index().consumers.subjects.claimant(key).cloned());
        self.those_that_count(producer, claims.filter(|claim| claim.subject != producer.subject).collect())
    }

    fn those_that_count(&self, producer: &Producer<'_>, claims: Vec<Claimant>) -> Vec<ObjectKey> {
        let id = self.registry_id(producer.registry);
        claims.into_iter().filter(|claim| self.counts_for(producer, &id, claim)).map(|claim| claim.object).collect()
    }

    /// Whether a consumer uses the producer's registry `id` and has access to it. A blocking consumer also counts while
    /// it is unknown which registry it uses.
    fn counts_for(&self, producer: &Producer<'_>, id: &RegistryId, consumer: &Claimant) -> bool {
        let key = &consumer.object;
        if self.resources.consumer(key).is_none() {
            return false;
        }
        let is_admitted =
            |resource: &_| self.registry_id(resource).is_same(id) && self.admit_consumer(resource, key).is_ok();
        if self.with_registry(&consumer.registry, is_admitted) == Some(true) {
            return true;
        }
        self.why_registry_is_unknown(&consumer.registry, id).is_some()
            && self.enforcement_of(key, producer) == Enforcement::Block
    }

    /// Why it is not known whether a registry resource points to the registry `id`.
    pub fn why_registry_is_unknown(&self, registry: &ObjectKey, id: &RegistryId) -> Option<Reason> {
        // Two URLs can lead to one registry, which only a successful probe shows.
        let is_unidentified = |resource: &SchemaRegistry| {
            let is_declared = resource.spec.identity.is_some();
            let is_recorded = resource.status.as_ref().is_some_and(|status| status.identity.is_some());
            let is_identified = is_declared || is_recorded || self.reported_by(resource).is_some();
            // Only the operator probes every registry resource, so a command has nothing to wait for.
            self.run.watches_resources && !is_identified && !self.registry_id(resource).is_same(id)
        };
        match self.with_registry(registry, is_unidentified) {
            None => Some(Reason::RegistryNotFound),
            Some(is_unidentified) => is_unidentified.then_some(Reason::RegistryUnavailable),
        }
    }

    /// For how long a subject still waits for a deleted blocking consumer to be created again.
    ///
    /// Call it after reading the consumers. In the other order, one that is deleted in between is missed by both.
    pub fn replacement_wait(&self, subject: &Subject) -> Option<Duration> {
        let subject = subject.without_default_context();
        // A deletion reaches the cache a moment before the index, which starts the wait. In between, return a zero
        // wait, so that the caller checks again.
        let readers = self.index().consumers.subjects.of_subject(subject);
        let referrers = self.index().consumers.uses.users(&Dependency::Subject(subject.to_owned()));
        let is_deletion_unindexed = readers.iter().chain(&referrers).any(|key| self.resources.consumer(key).is_none());
        let wait = self.index().consumers.replacement_wait(subject, Instant::now());
        wait.or(is_deletion_unindexed.then_some(Duration::ZERO))
    }

    /// Access rules do not restrict reading, so a namespace that a registry admits may declare any consumer.
    pub fn admit_consumer(&self, registry: &SchemaRegistry, consumer: &ObjectKey) -> Result<()> {
        self.installation.allows(&key_of(registry))?;
        match self.access(registry, &consumer.namespace, &Request::default()) {
            // If the rules cannot be decoded, the consumer still counts. Otherwise a change that it blocks would be
            // registered.
            Access::Granted | Access::Unknown(_) => Ok(()),
            Access::Denied { by, why } => {
                Err(RegistryFailure::permanent(Reason::AccessDenied, denial(&by, ManagedKind::SchemaConsumer, why)))
            }
        }
    }

    /// The enforcement of a cached consumer towards a Schema. One that cannot be decoded is assumed to ask for Block.
    pub fn enforcement_of(&self, consumer: &ObjectKey, producer: &Producer<'_>) -> Enforcement {
        let declared = self.with_consumer(consumer, |cached: &SchemaConsumer| cached.spec.enforcement());
        self.enforcement(declared.unwrap_or(Enforcement::Block), &consumer.namespace, producer)
    }

    /// Whether a consumer asks for Block, and the access rules deny it that, or the use of its registry.
    pub fn is_denied_blocking(&self, key: &ObjectKey, producer: &Producer<'_>) -> bool {
        let registry_if_blocking = |cached: &SchemaConsumer| {
            (cached.spec.enforcement() == Enforcement::Block).then(|| key.registry(&cached.spec.registry_ref))
        };
        let Some(registry) = self.with_consumer(key, registry_if_blocking).flatten() else { return false };
        self.enforcement_of(key, producer) != Enforcement::Block
            || self.with_registry(&registry, |resource| self.admit_consumer(resource, key).is_err()) == Some(true)
    }

    /// The effect on a Schema of the enforcement that a consumer in `namespace` declares.
    pub fn enforcement(&self, declared: Enforcement, namespace: &str, producer: &Producer<'_>) -> Enforcement {
        let may_block = || {
            self.trusts_enforcement || namespace == producer.key.namespace || self.grants_blocking(namespace, producer)
        };
        if declared == Enforcement::Block && may_block() { Enforcement::Block } else { Enforcement::Warn }
    }

    /// Whether an access rule of the producer's registry lets the consumers in `namespace` block its subject.
    fn grants_blocking(&self, namespace: &str, producer: &Producer<'_>) -> bool {
        let Some(namespace) = self.namespace(namespace) else { return false };
        self.bindings(producer.registry, &self.resources.cluster_registries()).lets_block(&namespace, producer.subject)
    }
}
