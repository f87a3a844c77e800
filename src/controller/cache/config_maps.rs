//! Reads schema text from ConfigMaps, and tracks the newest resourceVersion of each.
//!
//! Only metadata is watched, and only once a Schema uses `schemaFrom`. Data is fetched for each reconcile.

use std::collections::HashMap;
use std::sync::Mutex;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::{Client, ResourceExt};
use tokio::sync::{Notify, Semaphore};

use super::api_reads::{self, ReadError};
use crate::api::KeyRef;
use crate::reconcile::common::state::parse_resource_version;
use crate::reconcile::resources::schema_text;
use crate::reconcile::{InputError, ObjectKey, key_of};
use crate::sync::lock;

/// Bounds concurrent reads: each needs a connection and up to 1 MiB.
static READS: Semaphore = Semaphore::const_new(8);

#[derive(Default)]
pub struct ConfigMaps {
    /// The newest known resourceVersion of each ConfigMap that a Schema has used.
    versions: Mutex<HashMap<ObjectKey, u64>>,
    first_use: Notify,
}

impl ConfigMaps {
    /// The schema text and the ConfigMap's resourceVersion.
    pub async fn read(
        &self,
        client: &Client,
        namespace: &str,
        source: &KeyRef,
    ) -> Result<(String, Option<String>), InputError> {
        self.first_use.notify_one();
        let _permit = READS.acquire().await;
        let unreadable =
            |error: ReadError| InputError::ConfigMapUnreadable { name: source.name.clone(), why: error.to_string() };
        let config_map: Option<ConfigMap> =
            api_reads::get(client, namespace, &source.name).await.map_err(unreadable)?;
        if let Some(config_map) = &config_map {
            self.record(key_of(config_map), config_map.resource_version().as_deref());
        }
        schema_text(config_map, source)
    }

    /// Completes once a Schema has used `schemaFrom`.
    pub async fn first_use(&self) {
        self.first_use.notified().await;
    }

    pub fn remove(&self, key: &ObjectKey) {
        lock(&self.versions).remove(key);
    }

    /// Whether `version` is known to be the newest resourceVersion of the ConfigMap.
    pub fn is_current(&self, key: &ObjectKey, version: Option<&str>) -> bool {
        lock(&self.versions).get(key) == Some(&parse_resource_version(version))
    }

    /// Records a resourceVersion of the ConfigMap, unless a newer one is known.
    pub fn record(&self, key: ObjectKey, version: Option<&str>) {
        let mut versions = lock(&self.versions);
        let newest = versions.entry(key).or_default();
        *newest = parse_resource_version(version).max(*newest);
    }
}
