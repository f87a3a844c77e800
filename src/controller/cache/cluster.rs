//! The operator's view of the cluster: its API client and watch caches.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use futures::future::BoxFuture;
use kube::Client;

use super::config_maps::ConfigMaps;
use super::consumer_watch::HiddenConsumers;
use super::forbidden::Forbidden;
use super::pods;
use super::stores::Stores;
use crate::api::{KeyRef, PodSelector, SchemaRegistry, SubjectConfig};
use crate::reconcile::consumer::rollout::{Pod, PodsError};
use crate::reconcile::resources::SchemaText;
use crate::reconcile::{CachedConsumer, CachedSchema, Guarded, InputError, NamespaceInfo, ObjectKey, Resources};
use crate::sync::lock;

pub struct Cluster {
    pub client: Client,
    /// The watched namespaces that the operator may not list.
    pub forbidden: Arc<Forbidden>,
    /// Both kinds of registry resource.
    pub registries: Stores<SchemaRegistry>,
    pub cluster_registries: Stores<SchemaRegistry>,
    /// Whether ClusterSchemaRegistries are installed, and the operator may not list them.
    pub hides_cluster_registries: Arc<AtomicBool>,
    pub namespaces: std::sync::Mutex<std::collections::HashMap<String, Arc<NamespaceInfo>>>,
    pub namespaces_synced: tokio::sync::watch::Sender<bool>,
    pub configs: Stores<SubjectConfig>,
    pub schemas: Stores<CachedSchema>,
    pub consumers: Stores<CachedConsumer>,
    /// The namespaces whose SchemaConsumers the operator may not list.
    pub hidden_consumers: Arc<HiddenConsumers>,
    pub config_maps: ConfigMaps,
}

impl Resources for Cluster {
    fn is_incomplete(&self) -> bool {
        !self.forbidden.namespaces().is_empty()
    }

    fn registry(&self, key: &ObjectKey) -> Option<Arc<Guarded<SchemaRegistry>>> {
        self.registries.get(key)
    }

    fn registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>> {
        self.registries.all()
    }

    fn cluster_registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>> {
        self.cluster_registries.all()
    }

    fn hides_cluster_registries(&self) -> bool {
        self.hides_cluster_registries.load(Ordering::Relaxed)
    }

    fn namespace(&self, name: &str) -> Option<Arc<NamespaceInfo>> {
        lock(&self.namespaces).get(name).cloned()
    }

    fn config(&self, key: &ObjectKey) -> Option<Arc<Guarded<SubjectConfig>>> {
        self.configs.get(key)
    }

    fn schema(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedSchema>>> {
        self.schemas.get(key)
    }

    fn schemas(&self) -> Vec<Arc<Guarded<CachedSchema>>> {
        self.schemas.all()
    }

    /// A namespace that cannot be listed at all counts as empty, as it does for the other kinds.
    fn consumer(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedConsumer>>> {
        if self.forbidden.contains(&key.namespace) {
            return None;
        }
        self.consumers.get(key)
    }

    fn hides_consumers(&self) -> bool {
        self.hidden_consumers.namespaces().iter().any(|namespace| !self.forbidden.contains(namespace))
    }

    fn pods<'a>(&'a self, namespace: &'a str, selector: &'a PodSelector) -> BoxFuture<'a, Result<Vec<Pod>, PodsError>> {
        Box::pin(pods::list(&self.client, namespace, selector))
    }

    fn schema_text<'a>(
        &'a self,
        namespace: &'a str,
        source: &'a KeyRef,
    ) -> BoxFuture<'a, Result<SchemaText, InputError>> {
        Box::pin(self.config_maps.read(&self.client, namespace, source))
    }

    fn is_config_map_current(&self, key: &ObjectKey, version: Option<&str>) -> bool {
        self.config_maps.is_current(key, version)
    }
}
