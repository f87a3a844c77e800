//! An index of the consumers of each subject, and of those that must be checked again. Pure: fed by the watches.

use std::collections::{BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use tokio::time::Instant;

use super::dependencies::{Dependencies, Dependency};
use super::ownership::{Claimant, Ownership};
use crate::api::{Enforcement, Schema, SchemaConsumer, SchemaStatus, WaitingChange, condition, find_condition};
use crate::reconcile::{ObjectKey, Timings, key_of};
use crate::schema::Subject;

/// For how long a consumer's deletion is remembered. A Schema that is first reconciled later than that, as after a
/// pause, waits again for the consumer to be recreated.
const DELETION_MEMORY: Duration = Duration::from_secs(3600);

/// The consumers that block one Schema's change.
pub type BlockingConsumers = HashMap<ObjectKey, WaitingChange>;

#[derive(Default)]
pub struct ConsumerIndex {
    /// Finds consumers by subject. Unlike Schemas, they do not compete for ownership.
    pub subjects: Ownership,
    /// The ConfigMaps, Schemas and subjects that consumers use.
    pub uses: Dependencies,
    /// The consumers whose subject is unknown, because they cannot be decoded.
    pub undecodable: BTreeSet<ObjectKey>,
    entries: HashMap<ObjectKey, IndexedConsumer>,
    /// For each Schema, a hash of everything that its consumers can depend on.
    producers: HashMap<ObjectKey, u64>,
    /// When the last result of a consumer became outdated.
    outdated: HashMap<ObjectKey, Instant>,
    /// The blocking consumers by Schema. A blocked Schema has no entry until this process has reconciled it.
    blocking_consumers: HashMap<ObjectKey, BlockingConsumers>,
    /// By subject: the deadline for a deleted blocking consumer to be recreated.
    replacement_deadlines: HashMap<String, Instant>,
    /// The consumers that this process saw being deleted, and when.
    deleted: HashMap<ObjectKey, Instant>,
}

#[derive(Clone, Copy)]
struct IndexedConsumer {
    /// The consumer's [`stamp`] when it was last indexed.
    stamp: u64,
    /// How long its subjects wait after its deletion. None unless it blocks.
    replacement_wait: Option<Duration>,
}

impl ConsumerIndex {
    /// Adds or updates a consumer. Returns the subjects whose Schemas must check it again.
    pub fn set(&mut self, consumer: &SchemaConsumer, claimant: Claimant) -> Vec<String> {
        let key = key_of(consumer);
        let stamp = stamp(consumer);
        // The status has the effective enforcement, which is Warn if no access rule lets the consumer block.
        let is_demoted = consumer.status.as_ref().is_some_and(|status| status.enforcement == Some(Enforcement::Warn));
        let is_blocking = consumer.spec.enforcement() == Enforcement::Block && !is_demoted;
        let replacement_wait = is_blocking.then(|| Timings::of(&consumer.metadata).grace);
        let before = self.entries.insert(key.clone(), IndexedConsumer { stamp, replacement_wait });
        self.undecodable.remove(&key);
        self.deleted.remove(&key);
        if before.is_some_and(|entry| entry.stamp == stamp) && self.subjects.claimant(&key) == Some(&claimant) {
            return Vec::new();
        }

        let mut subjects = Vec::new();
        if let Some(previous) = self.subjects.take(&key) {
            subjects.push(previous.subject);
        }
        subjects.push(claimant.subject.clone());
        subjects.dedup();
        let used = used_by(consumer, &claimant.subject);
        self.subjects.insert(claimant);
        if used.is_empty() {
            self.uses.remove(&key);
        } else {
            self.uses.set_used(key, used);
        }
        subjects
    }

    /// Removes a consumer, and returns its subject. If it was blocking, its subjects wait for a replacement, because
    /// tools replace a resource by deleting it and creating it again.
    pub fn remove(&mut self, key: &ObjectKey, now: Instant) -> Option<String> {
        self.outdated.remove(key);
        self.undecodable.remove(key);
        let own_subject = self.subjects.take(key).map(|claim| claim.subject);
        let used = self.uses.remove(key);

        if let Some(wait) = self.entries.remove(key).and_then(|entry| entry.replacement_wait) {
            let referenced = used.into_iter().filter_map(|dependency| match dependency {
                Dependency::Subject(subject) => Some(subject),
                Dependency::Schema(_) | Dependency::ConfigMap(_) => None,
            });
            self.replacement_deadlines.retain(|_, until| *until > now);
            self.replacement_deadlines
                .extend(referenced.chain(own_subject.clone()).map(|subject| (subject, now + wait)));
        }
        own_subject
    }

    /// Notes that a consumer was deleted, as opposed to missing from a list. Call it before [`remove`](Self::remove).
    pub fn note_deletion(&mut self, key: &ObjectKey, now: Instant) {
        self.deleted.retain(|_, at| now.duration_since(*at) < DELETION_MEMORY);
        self.deleted.insert(key.clone(), now);
    }

    /// Whether a consumer that is not cached was seen being deleted. One that is still indexed counts too, because a
    /// deletion reaches the cache before the index.
    pub fn has_seen_deletion(&self, key: &ObjectKey) -> bool {
        self.deleted.contains_key(key) || self.entries.contains_key(key) || self.undecodable.contains(key)
    }

    /// For how long a subject still waits for the replacement of a consumer.
    pub fn replacement_wait(&self, subject: &str, now: Instant) -> Option<Duration> {
        self.replacement_deadlines.get(subject)?.checked_duration_since(now)
    }

    /// Notes a Schema's new state, or its deletion. Returns false if only its summary of the consumers has changed.
    pub fn note_producer(&mut self, key: &ObjectKey, schema: Option<&Schema>) -> bool {
        let Some(schema) = schema else {
            self.producers.remove(key);
            return true;
        };
        let status = schema.status.clone().map(|status| SchemaStatus { consumers: None, ..status });
        let mut hasher = DefaultHasher::new();
        (&schema.metadata.uid, schema.metadata.generation, serde_json::to_vec(&status).ok()).hash(&mut hasher);
        let hash = hasher.finish();
        let previous = self.producers.insert(key.clone(), hash);
        previous != Some(hash)
    }

    pub fn keys(&self) -> Vec<ObjectKey> {
        self.entries.keys().chain(&self.undecodable).cloned().collect()
    }

    /// Requires the next reconcile of a consumer to use a read of the registry that starts after `now`.
    pub fn outdate(&mut self, key: &ObjectKey, now: Instant) {
        if self.entries.contains_key(key) {
            self.outdated.insert(key.clone(), now);
        }
    }

    pub fn take_outdated(&mut self, key: &ObjectKey) -> Option<Instant> {
        self.outdated.remove(key)
    }

    /// Records which consumers block a Schema's change. Returns the consumers whose entry changed.
    pub fn set_blocking_consumers(&mut self, schema: &ObjectKey, current: BlockingConsumers) -> Vec<ObjectKey> {
        let before = self.blocking_consumers.remove(schema).unwrap_or_default();
        let changed =
            current.keys().chain(before.keys()).filter(|key| current.get(key) != before.get(key)).cloned().collect();
        if !current.is_empty() {
            self.blocking_consumers.insert(schema.clone(), current);
        }
        changed
    }

    /// The first Schema whose change a consumer blocks.
    pub fn schema_held_by(&self, consumer: &ObjectKey) -> Option<&ObjectKey> {
        let held = self.blocking_consumers.iter().filter(|(_, holders)| holders.contains_key(consumer));
        held.map(|(schema, _)| schema).min()
    }

    pub fn blocking_consumers(&self, schema: &ObjectKey) -> Option<&BlockingConsumers> {
        self.blocking_consumers.get(schema)
    }
}

/// Returns a hash that changes whenever the verdict on the consumer may change.
///
/// It includes parts of the status, which reflect the consumer's ConfigMap, references and versions. `Stalled` shows
/// that the grace period for a missing one has ended.
pub fn stamp(consumer: &SchemaConsumer) -> u64 {
    let mut hasher = DefaultHasher::new();
    (&consumer.metadata.uid, consumer.metadata.generation).hash(&mut hasher);
    let conditions = consumer.status.as_ref().map_or(&[][..], |status| &status.conditions);
    find_condition(conditions, condition::STALLED).is_some().hash(&mut hasher);
    find_condition(conditions, condition::ROLLED_OUT).map(|rollout| &rollout.message).hash(&mut hasher);
    if let Some(status) = &consumer.status {
        for schema in status.rollout.iter().flat_map(|rollout| &rollout.schemas) {
            (&schema.fingerprint, &schema.fields, schema.rolled_out).hash(&mut hasher);
        }
        let is_self_contained = consumer.spec.schema_from.is_none() && consumer.spec.references.is_empty();
        let names_versions = consumer.spec.version.or(consumer.spec.oldest_version).is_some();
        if !is_self_contained || names_versions {
            let reason = find_condition(conditions, condition::READY).map(|ready| &ready.reason);
            let latest_version = if names_versions { status.latest_version } else { None };
            (&status.fingerprint, reason, latest_version).hash(&mut hasher);
            for reference in &status.references {
                (&reference.subject, reference.version).hash(&mut hasher);
            }
        }
    }
    hasher.finish()
}

fn used_by(consumer: &SchemaConsumer, subject: &str) -> Vec<Dependency> {
    let key = key_of(consumer);
    let spec = &consumer.spec;
    let schema_refs = spec.references.iter().filter_map(|reference| reference.schema_ref.as_ref());
    let schemas = schema_refs.map(|target| key.sibling(&target.name));
    let config_map = spec.schema_from.as_ref().map(|source| key.sibling(&source.config_map_key_ref.name));

    let declared = spec.references.iter().filter_map(|reference| reference.subject.as_ref());
    let resolved = consumer.status.iter().flat_map(|status| &status.references).map(|used| &used.subject);
    let qualified = |name: &String| Some(Dependency::Subject(Subject::parse(subject).ok()?.qualify(name)));
    let subjects = declared.chain(resolved).filter_map(qualified);
    schemas.map(Dependency::Schema).chain(config_map.map(Dependency::ConfigMap)).chain(subjects).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn stamp_changes_when_a_consumer_stalls_with_the_same_reason() {
        let with_condition = |name: &str| {
            let condition = json!({
                "type": name,
                "status": "True",
                "reason": "RegistryNotFound",
                "message": "",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            let consumer = json!({"metadata": {}, "spec": {"schema": "{}"}, "status": {"conditions": [condition]}});
            stamp(&serde_json::from_value(consumer).unwrap())
        };
        assert_ne!(with_condition(condition::RECONCILING), with_condition(condition::STALLED));
    }
}
