//! Resources held in memory, for a run without an API server.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::ConfigMap;
use kube::Resource;

use crate::api::{GlobalConfig, KeyRef, Schema, SchemaConsumer, SchemaRegistry, SubjectConfig};
use crate::reconcile::bindings::registries::{Bindings, RegistryResource};
use crate::reconcile::connection::assumed_versions::AssumedVersions;
use crate::reconcile::env::GivenPolicies;
use crate::reconcile::other_levels::RepositoryLevels;
use crate::reconcile::resources::{SchemaText, schema_text};
use crate::reconcile::{
    CachedConsumer, CachedSchema, Guarded, InputError, NamespaceInfo, ObjectKey, Resources, key_of,
};
use crate::registry::answers::Answers;
use crate::sync::lock;

/// The input of a one-shot run.
#[derive(Clone, Debug, Default)]
pub struct Manifests {
    /// The registries to read. They are never written to, whatever their `management`.
    pub registries: Vec<SchemaRegistry>,
    /// The SubjectConfigs to plan.
    pub configs: Vec<SubjectConfig>,
    /// The Schemas to plan. Of a status, only `lastApplied` and `references` are used.
    pub schemas: Vec<Schema>,
    /// The ConfigMaps that `schemaFrom` may name.
    pub config_maps: Vec<ConfigMap>,
    /// The SchemaConsumers to plan. Their `enforcement` is taken as allowed. Of a status, only the alias and the
    /// versions that were read are used.
    pub(crate) consumers: Vec<SchemaConsumer>,
    /// The Schemas whose spec is known to be the one in the cluster.
    pub(crate) unedited: HashSet<ObjectKey>,
    /// The Schemas that have the text of an earlier release.
    pub(crate) earlier_releases: HashSet<ObjectKey>,
    /// Whether `apply` will write them, which keeps no status.
    pub(crate) is_for_apply: bool,
    /// Whether only the predictions are shown, and not the statuses.
    pub(crate) hides_statuses: bool,
    /// The policies of each Schema, instead of those of `registries`.
    pub(crate) policies: HashMap<ObjectKey, GivenPolicies>,
    pub(crate) repository_levels: Arc<RepositoryLevels>,
    /// A run that writes ignores these.
    pub(crate) assumed_versions: Arc<AssumedVersions>,
    /// What earlier dry runs of this command have read. None if the command may write.
    pub(crate) answers: Option<Arc<Answers>>,
}

impl Manifests {
    /// Removes `spec.global` from the registry resources that are not `written`. Changes must still pass its level.
    pub(crate) fn withhold_global_settings(&mut self, written: &HashSet<ObjectKey>) {
        let declared = planned_globals(&self.registries).into_iter();
        let levels = declared.filter_map(|(key, global)| Some((key, global.compatibility?)));
        Arc::make_mut(&mut self.repository_levels).globals.extend(levels);
        for registry in self.registries.iter_mut().filter(|registry| !written.contains(&key_of(*registry))) {
            registry.spec.global = None;
        }
    }

    /// Puts the resources that name no namespace into `default`.
    pub(super) fn default_namespaces(&mut self) {
        let all = (self.registries.iter_mut().map(|registry| &mut registry.metadata))
            .chain(self.configs.iter_mut().map(|config| &mut config.metadata))
            .chain(self.schemas.iter_mut().map(|schema| &mut schema.metadata))
            .chain(self.consumers.iter_mut().map(|consumer| &mut consumer.metadata))
            .chain(self.config_maps.iter_mut().map(|config_map| &mut config_map.metadata));
        for metadata in all {
            metadata.namespace.get_or_insert_with(|| "default".to_owned());
        }
    }
}

/// The objects of one kind. In a watch cache, `Guarded` may hold a decoding error. Here it never does.
type Objects<K> = Mutex<HashMap<ObjectKey, Arc<Guarded<K>>>>;

/// Stands in for the watch caches. Planned statuses are stored here, because other resources depend on them.
#[derive(Default)]
pub struct MemoryStore {
    pub registries: Objects<SchemaRegistry>,
    pub configs: Objects<SubjectConfig>,
    pub schemas: Objects<CachedSchema>,
    pub consumers: Objects<CachedConsumer>,
    pub config_maps: HashMap<ObjectKey, ConfigMap>,
}

/// Adds or replaces an object.
pub fn store<K: Resource>(objects: &Objects<K>, object: K) {
    lock(objects).insert(key_of(&object), Arc::new(Guarded(Ok(object))));
}

impl Resources for MemoryStore {
    fn registry(&self, key: &ObjectKey) -> Option<Arc<Guarded<SchemaRegistry>>> {
        lock(&self.registries).get(key).cloned()
    }

    fn registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>> {
        lock(&self.registries).values().cloned().collect()
    }

    fn cluster_registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>> {
        let all = lock(&self.registries);
        all.iter().filter(|(key, _)| key.is_cluster_scoped()).map(|(_, registry)| registry.clone()).collect()
    }

    fn namespace(&self, _: &str) -> Option<Arc<NamespaceInfo>> {
        None
    }

    fn config(&self, key: &ObjectKey) -> Option<Arc<Guarded<SubjectConfig>>> {
        lock(&self.configs).get(key).cloned()
    }

    fn schema(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedSchema>>> {
        lock(&self.schemas).get(key).cloned()
    }

    fn schemas(&self) -> Vec<Arc<Guarded<CachedSchema>>> {
        lock(&self.schemas).values().cloned().collect()
    }

    fn consumer(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedConsumer>>> {
        lock(&self.consumers).get(key).cloned()
    }

    fn schema_text<'a>(
        &'a self,
        namespace: &'a str,
        source: &'a KeyRef,
    ) -> BoxFuture<'a, Result<SchemaText, InputError>> {
        let key = ObjectKey { namespace: namespace.to_owned(), name: source.name.clone() };
        Box::pin(std::future::ready(schema_text(self.config_maps.get(&key).cloned(), source)))
    }

    fn is_config_map_current(&self, _: &ObjectKey, _: Option<&str>) -> bool {
        true
    }
}

/// For each registry resource, the global settings that its users would get once all resources are applied.
pub(super) fn planned_globals(registries: &[SchemaRegistry]) -> HashMap<ObjectKey, GlobalConfig> {
    let mut planned = HashMap::new();
    for registry in registries {
        // Other resources may point to the same registry. `Bindings` picks those whose global settings apply.
        let candidates =
            registries.iter().filter(|other| other.spec.global.is_some() || key_of(*other).is_cluster_scoped());
        let bindings = Bindings::new(RegistryResource::unprobed(registry), candidates.map(RegistryResource::unprobed));
        if let Some(global) = bindings.global_sources().first().and_then(|source| source.object.spec.global.clone()) {
            planned.insert(key_of(registry), global);
        }
    }
    planned
}
