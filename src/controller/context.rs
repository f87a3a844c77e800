//! The state that all controllers share.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use super::cluster::Cluster;
use super::events::Events;
use super::registry_state::RegistryMemory;
use super::triggers::Wakes;
use crate::reconcile::env::Env;
use crate::reconcile::object::ObjectKey;
use crate::reconcile::ownership::Ownership;
use crate::reconcile::schema::state::SchemaState;
use crate::reconcile::state::Memories;
use crate::reconcile::subject_config::state::ConfigState;
use crate::sync::lock;
use crate::telemetry::Metrics;

/// The UID and generation that identify one revision of a spec.
pub type Stamp = (Option<String>, Option<i64>);

/// Operator settings in addition to the public `Settings`, which cannot gain fields.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Whether registries and token endpoints may have link-local addresses.
    pub allow_link_local: bool,
}

/// The state that all controllers share.
pub struct Context {
    pub cluster: Arc<Cluster>,
    pub env: Arc<Env>,
    pub queues: Queues,
    pub states: States,
    pub events: Events,
    pub metrics: Arc<Metrics>,
}

/// The reconcile queue of each kind.
pub struct Queues {
    pub registries: Wakes,
    pub configs: Wakes,
    pub schemas: Wakes,
}

/// The in-memory state of each object. None of it is needed after a restart.
#[derive(Default)]
pub struct States {
    pub registries: Memories<RegistryMemory>,
    pub configs: Memories<ConfigState>,
    pub schemas: Memories<SchemaState>,
    /// The last observed spec of each SchemaRegistry, and whether it was paused.
    pub registry_specs: Mutex<HashMap<ObjectKey, (Stamp, bool)>>,
    /// The objects that were reported as undecodable, by kind and key.
    pub unreadable: Mutex<HashMap<(String, ObjectKey), Stamp>>,
}

impl Context {
    /// Whether every watch has finished its initial list.
    pub fn is_listed(&self) -> bool {
        self.cluster.registries.is_synced() && self.cluster.configs.is_synced() && self.cluster.schemas.is_synced()
    }

    /// Enqueues every resource that uses a registry resource.
    pub fn enqueue_dependents(&self, registry: &ObjectKey) {
        let of = |claims: &Mutex<Ownership>| -> Vec<ObjectKey> {
            lock(claims).of_registry(registry).map(|claimant| claimant.object.clone()).collect()
        };
        // Levels first: Schemas wait for them.
        self.queues.configs.enqueue_all(of(&self.env.config_claims));
        self.queues.schemas.enqueue_all(of(&self.env.schema_claims));
    }

    /// Enqueues every resource whose subject name is claimed more than once, after a change that can move ownership.
    pub fn enqueue_contested(&self) {
        self.queues.configs.enqueue_all(lock(&self.env.config_claims).contested());
        self.queues.schemas.enqueue_all(lock(&self.env.schema_claims).contested());
    }
}
