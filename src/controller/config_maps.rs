//! Reads schema text from ConfigMaps, and triggers a reconcile when one changes.
//!
//! Only metadata is watched, and only once a Schema uses `schemaFrom`. Data is fetched for each reconcile.

use std::collections::HashMap;
use std::sync::Mutex;

use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::ConfigMap;
use kube::core::PartialObjectMeta;
use kube::runtime::WatchStreamExt;
use kube::runtime::watcher::{Config, Event, watcher};
use kube::{Client, ResourceExt};
use tokio::sync::{Notify, Semaphore};

use super::api_reads;
use super::context::Context;
use super::stores::{Scope, WatchBackoff};
use crate::api::KeyRef;
use crate::reconcile::dependencies::Dependency;
use crate::reconcile::input_error::InputError;
use crate::reconcile::object::{ObjectKey, key_of};
use crate::reconcile::sync::lock;
use crate::reconcile::written::number;
use crate::schema::encoding::decode;

/// Bounds concurrent reads: each needs a connection and up to 1 MiB.
static READS: Semaphore = Semaphore::const_new(8);

/// Small pages, because the last-applied annotation in the metadata can hold a copy of the data.
const PAGE_SIZE: u32 = 50;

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
        let KeyRef { name, key } = source.clone();
        let _permit = READS.acquire().await;
        let config_map: ConfigMap = match api_reads::get(client, namespace, &name).await {
            Ok(Some(config_map)) => config_map,
            Ok(None) => return Err(InputError::ConfigMapNotFound(name)),
            Err(error) => return Err(InputError::ConfigMapUnreadable { name, why: error.to_string() }),
        };
        let version = config_map.resource_version();
        self.record(key_of(&config_map), version.as_deref());
        let Some(bytes) = api_reads::entries(config_map).remove(&key) else {
            return Err(InputError::KeyNotFound { name, key });
        };
        Ok((decode(&bytes).ok_or(InputError::NotText { name, key })?, version))
    }

    /// Whether `version` is known to be the newest resourceVersion of the ConfigMap.
    pub fn is_current(&self, key: &ObjectKey, version: Option<&str>) -> bool {
        lock(&self.versions).get(key) == Some(&number(version))
    }

    fn record(&self, key: ObjectKey, version: Option<&str>) {
        let mut versions = lock(&self.versions);
        let newest = versions.entry(key).or_default();
        *newest = number(version).max(*newest);
    }
}

/// Watches ConfigMap metadata. Never returns.
pub async fn watch(context: &Context, scopes: &[Scope]) {
    let config_maps = &context.config_maps;
    config_maps.first_use.notified().await;
    let mut events = stream::select_all(scopes.iter().map(|scope| {
        let api = scope.api::<PartialObjectMeta<ConfigMap>>(&context.client);
        watcher(api, Config::default().page_size(PAGE_SIZE)).backoff(WatchBackoff::default()).boxed()
    }));
    let users = |key| lock(&context.dependencies).users(&Dependency::ConfigMap(key));
    while let Some(event) = events.next().await {
        match event {
            Ok(Event::Apply(object) | Event::InitApply(object)) => {
                let users = users(key_of(&object));
                if !users.is_empty() {
                    config_maps.record(key_of(&object), object.resource_version().as_deref());
                }
                context.wake_schemas.wake_all(users);
            }
            Ok(Event::Delete(object)) => {
                lock(&config_maps.versions).remove(&key_of(&object));
                context.wake_schemas.wake_all(users(key_of(&object)));
            }
            Ok(Event::Init | Event::InitDone) => {}
            Err(error) => tracing::warn!(%error, "ConfigMap watch failed; retrying"),
        }
    }
}
