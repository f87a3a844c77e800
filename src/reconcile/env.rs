//! The state that all reconciles share: resources, connections, ownership and locks.

use std::borrow::Cow;
use std::sync::{Arc, Mutex};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use k8s_openapi::jiff::Timestamp;
use kube::{Resource, ResourceExt};
use tokio::sync::Semaphore;

use super::bindings::registries::{Bindings, RegistryResource};
use super::connection::import_lookups::ImportLookups;
use super::connection::late_writes::LateWrites;
use super::connection::pool::Connections;
use super::connection::registry_id::{Address, RegistryId, ReportedIdentity};
use super::connection::subject_lock::SubjectLocks;
use super::index::Index;
use super::installation::Installation;
use super::other_levels::{DeletedLevels, RepositoryLevels};
use super::{Connection, Guarded, ObjectKey, Resources, Result, RunSettings, is_paused, key_of, registry_name};
use crate::api::{GlobalConfig, ManagedKind, RegistryRef, Schema, SchemaConsumer, SchemaRegistry, SubjectConfig};
use crate::matching::Namespace;
use crate::policy;
use crate::schema::Fingerprint;
use crate::sync::lock;

/// The number of schemas that are parsed or compared at once. Bounds memory.
const PARSERS: usize = 8;

/// The policies of one Schema of the command line.
#[derive(Clone, Debug)]
pub struct GivenPolicies {
    pub scope: policy::PolicyScope,
    /// The Schema's text in git, which stands in for the previous version if the registry has none.
    pub previous_version_in_git: Option<policy::Version>,
    /// Equal for Schemas with the same text and references. None if no policy applies.
    pub content: Option<Fingerprint>,
}

/// Everything that a reconcile needs besides its own resource and state.
pub struct Env {
    pub resources: Arc<dyn Resources>,
    pub run: RunSettings,
    pub installation: Installation,
    /// In a dry run, the resources without a status. Each is assumed to have written its subject's current state.
    pub assumed_owners: std::collections::HashSet<(ManagedKind, ObjectKey)>,
    /// Whether a dry run's caller has already applied the access rules to each consumer's `enforcement`.
    pub trusts_enforcement: bool,
    /// Whether statuses end with this process. An override then has no record from which to restore a level.
    pub has_volatile_statuses: bool,
    /// In `apply`, the latest version that the plan saw for each Schema, or 0.
    pub planned_on: std::collections::HashMap<ObjectKey, i64>,
    /// The policies that the command line has found for each Schema. They replace those of the registry resources.
    pub given_policies: std::collections::HashMap<ObjectKey, GivenPolicies>,
    /// In `apply`, the Schemas that have the text of an earlier release.
    pub earlier_releases: std::collections::HashSet<ObjectKey>,
    /// In a dry run, the `spec.global` that another resource of the input would write for the users of a registry resource.
    pub planned_globals: std::collections::HashMap<ObjectKey, GlobalConfig>,
    /// In a dry run, where every registry resource only observes, those that are declared to write.
    pub(crate) planned_writers: std::collections::HashSet<ObjectKey>,
    pub(crate) repository_levels: Arc<RepositoryLevels>,
    pub(crate) deleted_levels: Mutex<DeletedLevels>,
    pub connections: Connections,
    pub(crate) index: Mutex<Index>,
    pub subject_locks: SubjectLocks,
    pub late_writes: LateWrites,
    pub(crate) import_lookups: ImportLookups,
    pub(crate) started: tokio::time::Instant,
    /// Read-locked while an override has lowered a level. Shutdown takes the write lock, and so waits for the restore.
    pub lowered: tokio::sync::RwLock<()>,
    /// Permits for parsing and comparing on blocking threads.
    pub parsers: Semaphore,
}

impl Env {
    pub fn new(resources: Arc<dyn Resources>, connections: Connections, run: RunSettings) -> Env {
        Env {
            resources,
            run,
            connections,
            installation: Installation::default(),
            assumed_owners: Default::default(),
            trusts_enforcement: false,
            has_volatile_statuses: false,
            planned_on: Default::default(),
            given_policies: Default::default(),
            earlier_releases: Default::default(),
            planned_globals: Default::default(),
            planned_writers: Default::default(),
            repository_levels: Arc::default(),
            deleted_levels: Mutex::default(),
            index: Mutex::default(),
            subject_locks: SubjectLocks::default(),
            late_writes: LateWrites::default(),
            import_lookups: ImportLookups::default(),
            started: tokio::time::Instant::now(),
            lowered: Default::default(),
            parsers: Semaphore::new(PARSERS),
        }
    }

    /// Locks the index. The lock is not reentrant.
    pub fn index(&self) -> std::sync::MutexGuard<'_, Index> {
        lock(&self.index)
    }

    pub fn now(&self) -> Time {
        Time(Timestamp::now())
    }

    /// Whether a namespace is being deleted.
    pub fn is_terminating(&self, namespace: &str) -> bool {
        self.resources.namespace(namespace).is_some_and(|info| info.is_terminating)
    }

    /// Applies a function to a Schema, if it exists and decodes.
    pub fn with_schema<T>(&self, key: &ObjectKey, read: impl FnOnce(&Schema) -> T) -> Option<T> {
        self.resources.schema(key)?.0.as_ref().ok().map(|cached| read(cached))
    }

    /// Applies a function to a SubjectConfig, if it exists and decodes.
    pub fn with_config<T>(&self, key: &ObjectKey, read: impl FnOnce(&SubjectConfig) -> T) -> Option<T> {
        self.resources.config(key)?.0.as_ref().ok().map(read)
    }

    /// Applies a function to a SchemaConsumer, if it exists and decodes.
    pub fn with_consumer<T>(&self, key: &ObjectKey, read: impl FnOnce(&SchemaConsumer) -> T) -> Option<T> {
        self.resources.consumer(key)?.0.as_ref().ok().map(|cached| read(cached))
    }

    /// The cached metadata of a resource.
    pub fn metadata(&self, kind: ManagedKind, key: &ObjectKey) -> Option<ObjectMeta> {
        match kind {
            ManagedKind::Schema => Some(self.resources.schema(key)?.meta().clone()),
            ManagedKind::SubjectConfig => Some(self.resources.config(key)?.meta().clone()),
            ManagedKind::SchemaConsumer => Some(self.resources.consumer(key)?.meta().clone()),
        }
    }

    /// Applies a function to a registry resource, if it exists and decodes.
    pub fn with_registry<T>(&self, key: &ObjectKey, read: impl FnOnce(&SchemaRegistry) -> T) -> Option<T> {
        self.resources.registry(key)?.0.as_ref().ok().map(read)
    }

    /// Returns the connection of a SchemaRegistry, and opens it on first use.
    pub fn connect(&self, registry: &SchemaRegistry) -> Result<Arc<Connection>> {
        self.installation.allows(&key_of(registry))?;
        let connection = self.connections.get(registry)?;
        // The delete event may have been handled before the connection existed.
        if self.resources.registry(&connection.registry).is_none() {
            self.connections.remove(&connection.registry);
        }
        self.follow_ledger(&connection);
        Ok(connection)
    }

    /// Lets a connection take in the loss that its resource's status records, and what its annotations say about ids.
    pub fn follow_ledger(&self, connection: &Connection) {
        if self.run.stores_statuses {
            self.with_registry(&connection.registry, |registry| connection.ledger.state().follow(registry));
        }
    }

    /// Resolves a `registryRef`. A ClusterSchemaRegistry does not exist for a namespace that it does not admit.
    pub fn registry(&self, namespace: &str, reference: &RegistryRef) -> Option<Arc<Guarded<SchemaRegistry>>> {
        let key = ObjectKey { namespace: namespace.to_owned(), name: String::new() }.registry(reference);
        let found = self.resources.registry(&key)?;
        if let Ok(registry) = &found.0
            && key.is_cluster_scoped()
            && self.access(registry, namespace, &Default::default()).is_denied()
        {
            return None;
        }
        Some(found)
    }

    /// Names the paused object, if the resource or its registry resource is paused.
    pub fn paused_by<K: ResourceExt>(&self, object: &K, reference: &RegistryRef) -> Option<String> {
        if is_paused(object) {
            return Some("this resource".to_owned());
        }
        let registry = self.registry(&object.namespace().unwrap_or_default(), reference)?;
        is_paused(&*registry).then(|| registry_name(&key_of(&*registry)))
    }

    /// The registry behind a registry resource, if that exists.
    pub fn registry_id_at(&self, key: &ObjectKey) -> Option<RegistryId> {
        self.with_registry(key, |registry| self.registry_id(registry))
    }

    /// The registry behind a registry resource, which may have been deleted.
    pub fn registry_id(&self, registry: &SchemaRegistry) -> RegistryId {
        self.bindings(registry, &self.resources.cluster_registries()).id
    }

    /// The rules for the users of a registry resource. [`Bindings::new`] says what `around` must have.
    pub(crate) fn bindings<'a>(
        &self,
        registry: &'a SchemaRegistry,
        around: &'a [Arc<Guarded<SchemaRegistry>>],
    ) -> Bindings<'a> {
        let resource = |object: &'a SchemaRegistry, is_complete| RegistryResource {
            key: key_of(object),
            object,
            address: Cow::Owned(self.address(object)),
            is_complete,
        };
        let is_complete = self.resources.registry(&key_of(registry)).is_none_or(|cached| cached.0.is_ok());
        let others = around.iter().filter_map(|other| Some(resource(other.known_part()?, other.0.is_ok())));
        Bindings::new(resource(registry, is_complete), others)
    }

    /// A namespace with its labels, if it is in the cache.
    pub(crate) fn namespace(&self, name: &str) -> Option<Namespace> {
        let labels = self.resources.namespace(name)?.labels.clone();
        Some(Namespace { name: Some(name.to_owned()), labels: Some(labels) })
    }

    /// The address of a registry resource. Without a probe it uses the cluster id in status, so that neither an outage
    /// nor a restart changes it.
    pub fn address(&self, registry: &SchemaRegistry) -> Address {
        match self.reported_by(registry) {
            Some(reported) => Address::of(&registry.spec, reported),
            None => Address::recorded(registry),
        }
    }

    /// What the registry behind a resource has said about itself. None until a probe has succeeded.
    pub(crate) fn reported_by(&self, registry: &SchemaRegistry) -> Option<ReportedIdentity> {
        self.connections.existing(registry)?.reported()
    }
}
