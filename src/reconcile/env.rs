//! The state that all reconciles share: resources, connections, ownership and locks.

use std::sync::{Arc, Mutex};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::Timestamp;
use kube::{Resource, ResourceExt};
use tokio::sync::Semaphore;

use super::connection::Connection;
use super::dependencies::Dependencies;
use super::error::RegistryFailure;
use super::object::{ObjectKey, is_paused};
use super::ownership::{Claim, Claimant, Ownership};
use super::pool::Connections;
use super::resources::{Guarded, Resources};
use super::subject_lock::Turns;
use crate::api::{RegistryRef, Schema, SchemaRegistry, SubjectConfig};
use crate::sync::lock;

/// The number of schemas that are parsed or compared at once. Bounds memory.
const PARSERS: usize = 8;

/// Whether a later reconcile follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunMode {
    /// The operator: it may wait, retry and write.
    Continuous,
    /// A dry run: every grace period counts as expired, and writes are rejected.
    OneShot,
}

/// Everything that a reconcile needs besides its own resource and state.
pub struct Env {
    pub resources: Arc<dyn Resources>,
    pub mode: RunMode,
    pub connections: Connections,
    pub schema_claims: Mutex<Ownership>,
    pub config_claims: Mutex<Ownership>,
    pub dependencies: Mutex<Dependencies>,
    pub turns: Turns,
    /// Permits for parsing and comparing on blocking threads.
    pub parsers: Semaphore,
}

impl Env {
    pub fn new(resources: Arc<dyn Resources>, connections: Connections, mode: RunMode) -> Env {
        Env {
            resources,
            mode,
            connections,
            schema_claims: Mutex::default(),
            config_claims: Mutex::default(),
            dependencies: Mutex::default(),
            turns: Turns::default(),
            parsers: Semaphore::new(PARSERS),
        }
    }

    pub fn now(&self) -> Time {
        Time(Timestamp::now())
    }

    /// Applies a function to a Schema, if it exists and decodes.
    pub fn with_schema<T>(&self, key: &ObjectKey, read: impl FnOnce(&Schema) -> T) -> Option<T> {
        self.resources.schema(key)?.0.as_ref().ok().map(read)
    }

    /// Applies a function to a SubjectConfig, if it exists and decodes.
    pub fn with_config<T>(&self, key: &ObjectKey, read: impl FnOnce(&SubjectConfig) -> T) -> Option<T> {
        self.resources.config(key)?.0.as_ref().ok().map(read)
    }

    /// Returns the connection of a SchemaRegistry, and opens it on first use.
    pub fn connect(&self, registry: &SchemaRegistry) -> Result<Arc<Connection>, RegistryFailure> {
        let connection = self.connections.get(registry)?;
        // The delete event may have been handled before the connection existed.
        if self.resources.registry(&connection.registry).is_none() {
            self.connections.remove(&connection.registry);
        }
        Ok(connection)
    }

    /// Resolves a `registryRef` from a namespace.
    pub fn registry(&self, namespace: &str, reference: &RegistryRef) -> Option<Arc<Guarded<SchemaRegistry>>> {
        self.resources.registry(&ObjectKey { namespace: namespace.to_owned(), name: reference.name.clone() })
    }

    /// Names the paused object, if the resource or its registry resource is paused.
    pub fn paused_by<K: ResourceExt>(&self, object: &K, reference: &RegistryRef) -> Option<String> {
        if is_paused(object) {
            return Some("this resource".to_owned());
        }
        let registry = self.registry(&object.namespace().unwrap_or_default(), reference)?;
        is_paused(&*registry).then(|| format!("SchemaRegistry {:?}", reference.name))
    }

    /// Whether the object and its connection are unchanged since the reconcile began. If not, another reconcile is
    /// queued.
    pub fn is_current<K>(
        &self,
        current: Option<Arc<Guarded<K>>>,
        object: &K,
        reference: &RegistryRef,
        connection: &Arc<Connection>,
    ) -> bool
    where
        K: Resource<DynamicType = ()> + Clone + 'static,
    {
        let Some(now) = current else { return false };
        let (meta, then) = (now.meta(), object.meta());
        let is_same = meta.uid == then.uid && meta.generation == then.generation && meta.deletion_timestamp.is_none();
        let registry = self.registry(&object.namespace().unwrap_or_default(), reference);
        let present = registry.and_then(|registry| self.connect(registry.0.as_ref().ok()?).ok());
        is_same
            && present.is_some_and(|present| Arc::ptr_eq(&present, connection))
            && self.paused_by(&*now, reference).is_none()
    }

    /// The ownership key of a registry resource, if it exists.
    pub fn identity(&self, registry: &ObjectKey) -> Option<String> {
        let resource = self.resources.registry(registry)?;
        resource.0.as_ref().ok().map(|resource| self.connections.identity(resource))
    }

    /// Whether a Schema owns its subject.
    pub fn schema_claim(&self, key: &ObjectKey) -> Claim {
        lock(&self.schema_claims).claim(key, |registry| self.identity(registry))
    }

    /// Whether a SubjectConfig owns its subject.
    pub fn config_claim(&self, key: &ObjectKey) -> Claim {
        lock(&self.config_claims).claim(key, |registry| self.identity(registry))
    }

    /// The SubjectConfig that owns the subject of a Schema.
    pub fn config_of(&self, schema: &ObjectKey) -> Option<ObjectKey> {
        let claimant = lock(&self.schema_claims).claimant(schema).cloned()?;
        self.owner_in(&self.config_claims, &claimant)
    }

    /// The Schema that owns the subject of a SubjectConfig.
    pub fn schema_of(&self, config: &ObjectKey) -> Option<ObjectKey> {
        let claimant = lock(&self.config_claims).claimant(config).cloned()?;
        self.owner_in(&self.schema_claims, &claimant)
    }

    fn owner_in(&self, claims: &Mutex<Ownership>, claimant: &Claimant) -> Option<ObjectKey> {
        let identity = self.identity(&claimant.registry)?;
        let claims = lock(claims);
        claims.owner(&claimant.subject, &identity, |registry| self.identity(registry)).map(|owner| owner.object.clone())
    }
}
