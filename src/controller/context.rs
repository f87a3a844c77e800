//! The state that all controllers share, and the ways to enqueue the resources that a change affects.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};

use super::cache::cluster::Cluster;
use super::queue::recounts::RecountQueue;
use super::queue::triggers::Queue;
use super::report::events::Events;
use crate::api::{ManagedKind, Reason, SchemaRegistrySpec, SchemaRegistryStatus};
use crate::reconcile::common::state::StateStore;
use crate::reconcile::consumer::drive::ConsumerState;
use crate::reconcile::index::Index;
use crate::reconcile::index::consumer_index::BlockingConsumers;
use crate::reconcile::schema::SchemaState;
use crate::reconcile::settings::Tracker;
use crate::reconcile::subject_config::state::ConfigState;
use crate::reconcile::{Connection, Env, ObjectKey, WrittenStatus, has_reason, is_paused, key_of};
use crate::registry::gate::WriteGate;
use crate::sync::lock;
use crate::telemetry::Metrics;

/// Identifies one revision of an object's spec.
#[derive(Clone, PartialEq)]
pub struct SpecRevision {
    pub uid: Option<String>,
    pub generation: Option<i64>,
}

/// The state that all controllers share.
pub struct Context {
    pub cluster: Arc<Cluster>,
    /// What reconciles work with: the cached resources, their index, and the registry connections.
    pub env: Arc<Env>,
    pub queues: Queues,
    pub states: States,
    pub events: Events,
    pub metrics: Arc<Metrics>,
    /// Lets registry writes through only while this replica holds the lease. None without leader election.
    pub gate: Option<WriteGate>,
    /// When a watch last failed with 401.
    pub rejected_at: Mutex<Option<std::time::Instant>>,
}

/// The reconcile queue of each kind.
pub struct Queues {
    pub registries: Queue,
    pub configs: Queue,
    pub schemas: Queue,
    pub consumers: Queue,
    /// The Schemas that need only their count of consumers updated.
    pub recounts: RecountQueue,
}

/// The in-memory state of each object. It is lost on restart.
#[derive(Default)]
pub struct States {
    pub registries: StateStore<RegistryState>,
    pub configs: StateStore<ConfigState>,
    pub schemas: StateStore<SchemaState>,
    pub consumers: StateStore<ConsumerState>,
    /// The last observed state of each registry resource.
    pub registry_specs: Mutex<HashMap<ObjectKey, SeenRegistry>>,
    /// The objects that were reported as undecodable, by kind and key.
    pub undecodable: Mutex<HashMap<(String, ObjectKey), SpecRevision>>,
}

/// What a watch has last shown of a registry resource.
#[derive(Clone, PartialEq)]
pub struct SeenRegistry {
    pub revision: SpecRevision,
    pub is_paused: bool,
    /// The spec without its policies. None if it does not decode.
    pub connection: Option<SchemaRegistrySpec>,
}

/// The kinds that own subjects. SubjectConfigs come first, because a Schema waits for its compatibility level to be
/// set.
pub const KINDS: [ManagedKind; 2] = [ManagedKind::SubjectConfig, ManagedKind::Schema];

impl Context {
    pub fn queue(&self, kind: ManagedKind) -> &Queue {
        match kind {
            ManagedKind::Schema => &self.queues.schemas,
            ManagedKind::SubjectConfig => &self.queues.configs,
            ManagedKind::SchemaConsumer => &self.queues.consumers,
        }
    }

    /// Enqueues the resources of each kind that `select` finds in the index.
    fn enqueue_indexed(&self, select: impl Fn(&mut Index, ManagedKind) -> Vec<ObjectKey>) {
        for kind in KINDS {
            self.queue(kind).enqueue_all(select(&mut self.env.index(), kind));
        }
    }

    pub fn is_leader(&self) -> bool {
        self.gate.as_ref().is_none_or(WriteGate::is_open)
    }

    pub fn is_registry_paused(&self, connection: &Connection) -> bool {
        self.cluster.registries.get(&connection.registry).is_some_and(|registry| is_paused(&*registry))
    }

    /// Whether the API server rejected our credentials in the last 10 s. A failing watch retries more often than that.
    pub fn is_rejected(&self) -> bool {
        lock(&self.rejected_at).is_some_and(|time| time.elapsed().as_secs() < 10)
            || self.cluster.listing.forbidden.is_everything()
    }

    /// Whether a kind cannot be listed, so that nothing may be written.
    pub fn has_unlisted_kind(&self) -> bool {
        !self.cluster.listing.unlisted.is_empty()
    }

    pub fn enqueue_everything(&self) {
        self.queues.registries.enqueue_all(self.cluster.registries.keys());
        self.queues.configs.enqueue_all(self.cluster.configs.keys());
        self.queues.schemas.enqueue_all(self.cluster.schemas.keys());
        self.queues.consumers.enqueue_all(self.cluster.consumers.keys());
    }

    /// Whether every watch has finished its initial list.
    pub fn is_listed(&self) -> bool {
        let Cluster { registries, configs, schemas, consumers, .. } = &*self.cluster;
        registries.is_synced() && configs.is_synced() && schemas.is_synced() && consumers.is_synced()
    }

    /// Enqueues every resource that uses a registry resource.
    pub fn enqueue_dependents(&self, registry: &ObjectKey) {
        self.enqueue_indexed(|index, kind| index.users(kind, registry));
        let consumers = self.env.index().users(ManagedKind::SchemaConsumer, registry);
        self.enqueue_consumers_and_producers(consumers);

        // The registry's access rules also decide whether consumers that use other registry resources may block its
        // Schemas.
        let index = self.env.index();
        for claim in index.schemas.of_registry(registry) {
            self.queues.consumers.enqueue_all(index.consumers.subjects.of_subject(&claim.subject));
        }
    }

    /// Enqueues the Schemas that have a change waiting, among those that a registry resource's policies apply to.
    pub fn enqueue_pending_changes(&self, registry: &ObjectKey) {
        let is_governed = |other: &_| self.env.registry_id(other).governing().any(|governing| governing == registry);
        let mut registries: HashSet<_> = self.cluster.registries.keys_where(is_governed).into_iter().collect();
        registries.insert(registry.clone());

        let schemas = self.cluster.schemas.keys_where(|schema| {
            let is_pending = schema.status.as_ref().is_none_or(|status| status.candidate.is_some());
            is_pending && registries.contains(&key_of(schema).registry(&schema.spec.registry_ref))
        });
        self.queues.schemas.enqueue_all(schemas);
    }

    /// Enqueues consumers whose access may have changed, and the Schemas of their subjects.
    pub fn enqueue_consumers_and_producers(&self, consumers: Vec<ObjectKey>) {
        let index = self.env.index();
        let subjects: HashSet<_> =
            consumers.iter().filter_map(|key| Some(&index.consumers.subjects.claimant(key)?.subject)).collect();
        self.queues.schemas.enqueue_all(subjects.into_iter().flat_map(|subject| index.schemas.of_subject(subject)));
        self.queues.consumers.enqueue_all(consumers);
    }

    /// Records the consumers that block a Schema's change, and enqueues those whose `waitingChange` is now outdated.
    pub fn set_blocking_consumers(&self, schema: &ObjectKey, blocking: BlockingConsumers) {
        let changed = self.env.index().consumers.set_blocking_consumers(schema, blocking);
        self.queues.consumers.enqueue_all(changed);
    }

    /// Enqueues consumers, and makes them read the registry again.
    pub fn recheck_consumers(&self, consumers: impl IntoIterator<Item = ObjectKey>) {
        let now = tokio::time::Instant::now();
        for key in consumers {
            self.env.index().consumers.outdate(&key, now);
            self.queues.consumers.enqueue(key);
        }
    }

    /// Enqueues every resource that names one of these subjects, in any registry, because the registry resource may be
    /// gone.
    pub fn enqueue_claimants(&self, subjects: impl IntoIterator<Item = String>) {
        for subject in subjects {
            self.enqueue_indexed(|index, kind| index.claims(kind).of_subject(&subject));
        }
    }

    /// Enqueues the resources that a ClusterSchemaRegistry governs or has denied, after a change to it.
    pub fn enqueue_governed(&self) {
        let Cluster { registries, configs, schemas, consumers, .. } = &*self.cluster;
        for governed in registries.keys_where(|registry| self.env.registry_id(registry).is_governed()) {
            self.enqueue_dependents(&governed);
        }
        // A ClusterSchemaRegistry also decides whether a SchemaRegistry may apply its `spec.global`.
        self.enqueue_global_sources();
        // A registry for previews may not have its server.
        self.queues.registries.enqueue_all(registries.keys_where(|registry| registry.spec.disposable == Some(true)));

        let is_denied = |conditions: &[_]| has_reason(conditions, Reason::AccessDenied);
        let denied_configs =
            configs.keys_where(|config| config.status.as_ref().is_some_and(|status| is_denied(&status.conditions)));
        self.queues.configs.enqueue_all(denied_configs);
        let denied_schemas =
            schemas.keys_where(|schema| schema.status.as_ref().is_some_and(|status| is_denied(&status.conditions)));
        self.queues.schemas.enqueue_all(denied_schemas);

        self.enqueue_consumers_and_producers(consumers.keys_where(|_| true));
        self.enqueue_contested();
    }

    /// Enqueues the registry resources with `spec.global`, after a change that can move the right to apply it.
    pub(crate) fn enqueue_global_sources(&self) {
        self.queues
            .registries
            .enqueue_all(self.cluster.registries.keys_where(|registry| registry.spec.global.is_some()));
    }

    /// Enqueues every resource whose subject name is claimed more than once, after a change that can move ownership.
    pub fn enqueue_contested(&self) {
        self.enqueue_indexed(|index, kind| index.claims(kind).contested());
    }
}

/// The state of one registry resource between reconciles.
#[derive(Debug, Default)]
pub struct RegistryState {
    /// Tracks the writes of `spec.global`.
    pub(crate) settings: Tracker,
    pub(crate) written: Option<WrittenStatus<SchemaRegistryStatus>>,
    /// Whether this process has looked for the Schemas that were deleted before it started.
    pub(crate) has_followed_deletions: bool,
}
