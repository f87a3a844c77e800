//! The operator's view of the cluster: its API client and watch caches.

use std::sync::Arc;

use futures::future::BoxFuture;
use kube::Client;

use super::config_maps::ConfigMaps;
use super::pods;
use super::stores::Stores;
use super::watch::Listing;
use crate::api::{KeyRef, PodSelector, SchemaRegistry, SubjectConfig};
use crate::reconcile::consumer::rollout::{Pod, PodsError};
use crate::reconcile::resources::SchemaText;
use crate::reconcile::{CachedConsumer, CachedSchema, Guarded, InputError, NamespaceInfo, ObjectKey, Resources};
use crate::sync::lock;

pub struct Cluster {
    pub client: Client,
    pub listing: Arc<Listing>,
    /// Both kinds of registry resource.
    pub registries: Stores<SchemaRegistry>,
    pub cluster_registries: Stores<SchemaRegistry>,
    pub namespaces: std::sync::Mutex<std::collections::HashMap<String, Arc<NamespaceInfo>>>,
    pub namespaces_synced: tokio::sync::watch::Sender<bool>,
    pub configs: Stores<SubjectConfig>,
    pub schemas: Stores<CachedSchema>,
    pub consumers: Stores<CachedConsumer>,
    pub config_maps: ConfigMaps,
}

impl Resources for Cluster {
    fn is_incomplete(&self) -> bool {
        !self.listing.forbidden.namespaces().is_empty()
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

    fn consumer(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedConsumer>>> {
        self.consumers.get(key)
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
