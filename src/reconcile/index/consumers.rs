//! Finds the consumers of a subject, and decides which of them may block its Schema.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use super::access::{Request, allows_blocking};
use super::authorize::denial;
use super::dependencies::Dependency;
use crate::api::{Enforcement, ManagedKind, Reason, SchemaConsumer, SchemaRegistry};
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::{Env, ObjectKey, RegistryFailure, Result, context_of, key_of};
use crate::schema::Subject;

impl Env {
    /// The consumers of a subject of a registry, by namespace and name. One that is being deleted no longer counts.
    pub fn consumers(&self, subject: &str, id: &RegistryId) -> Vec<ObjectKey> {
        let all = self.index().consumers.subjects.claims_on(subject);
        let counts = |registry: &ObjectKey, key: &ObjectKey| {
            let is_admitted = |it: &_| self.registry_id(it).is_same(id) && self.admit_consumer(it, key).is_ok();
            self.with_consumer(key, |it| it.metadata.deletion_timestamp.is_none()) == Some(true)
                && self.with_registry(registry, is_admitted) == Some(true)
        };
        all.into_iter().filter(|it| counts(&it.registry, &it.object)).map(|it| it.object).collect()
    }

    /// The consumers of other subjects in one registry whose schemas reference this subject.
    pub fn referring_consumers(&self, subject: &str, id: &RegistryId) -> Vec<ObjectKey> {
        let users = self.index().consumers.uses.users(&Dependency::Subject(subject.to_owned()));
        let own = |key| self.index().consumers.subjects.claimant(key).map(|it| it.subject.clone());
        let subjects: BTreeSet<_> = users.iter().filter_map(own).filter(|it| it != subject).collect();
        subjects.iter().flat_map(|it| self.consumers(it, id)).filter(|it| users.contains(it)).collect()
    }

    /// For how long a subject still waits for a deleted blocking consumer to be created again.
    ///
    /// Call it after reading the consumers. In the other order, one that is deleted in between is missed by both.
    pub fn replacement_wait(&self, subject: &Subject) -> Option<Duration> {
        let subject = subject.without_default_context();
        // A deletion reaches the cache a moment before it reaches the index.
        let indexed = self.index().consumers.subjects.of_subject(subject);
        let is_deletion_unindexed = indexed.iter().any(|key| self.resources.consumer(key).is_none());
        let wait = self.index().consumers.replacement_wait(subject, Instant::now());
        wait.or(is_deletion_unindexed.then_some(Duration::ZERO))
    }

    /// Access rules do not restrict reading, so a namespace that a registry admits may declare any consumer.
    pub fn admit_consumer(&self, registry: &SchemaRegistry, consumer: &ObjectKey) -> Result<()> {
        self.installation.allows(&key_of(registry))?;
        self.check_access(registry, &consumer.namespace, &Request::default()).map_err(|(by, denied)| {
            RegistryFailure::permanent(Reason::AccessDenied, denial(&by, ManagedKind::SchemaConsumer, denied))
        })
    }

    /// A consumer's enforcement towards the Schema `producer`, which uses `registry`.
    pub fn enforcement(
        &self,
        consumer: &SchemaConsumer,
        subject: &str,
        (producer, registry): (&ObjectKey, &SchemaRegistry),
    ) -> Enforcement {
        let namespace = key_of(consumer).namespace;
        let may_block = || {
            self.trusts_enforcement
                || namespace == producer.namespace
                || self.grants_blocking(registry, &namespace, subject)
        };
        if consumer.spec.enforcement == Enforcement::Block && may_block() {
            Enforcement::Block
        } else {
            Enforcement::Warn
        }
    }

    /// Whether an access rule lets `namespace` block changes. Only rules that the consumer's team cannot edit count:
    /// those of the producer's registry resource and of ClusterSchemaRegistries.
    fn grants_blocking(&self, registry: &SchemaRegistry, namespace: &str, subject: &str) -> bool {
        let Some(namespace) = self.resources.namespace(namespace) else { return false };
        let grants = |it: &SchemaRegistry| {
            let rules = it.spec.access.as_deref().unwrap_or_default();
            allows_blocking(rules, context_of(&it.spec), &namespace.labels, subject)
        };
        let (id, shared) = (self.registry_id(registry), self.resources.cluster_registries());
        grants(registry) || shared.iter().flat_map(|it| &it.0).any(|it| grants(it) && self.registry_id(it).is_same(&id))
    }
}
