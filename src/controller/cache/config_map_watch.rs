//! Triggers a reconcile of the Schemas and consumers that use a ConfigMap when it changes.

use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::ConfigMap;
use kube::ResourceExt;
use kube::core::PartialObjectMeta;
use kube::runtime::WatchStreamExt;
use kube::runtime::watcher::{Config, Event, watcher};

use super::stores::{Scope, WATCH_SECONDS, WatchBackoff};
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::reconcile::index::dependencies::Dependency;
use crate::reconcile::key_of;

/// Small pages, because the last-applied annotation in the metadata can hold a copy of the data.
const PAGE_SIZE: u32 = 50;

/// Watches ConfigMap metadata. Never returns.
pub async fn watch(context: &Context, scopes: &[Scope]) {
    let config_maps = &context.cluster.config_maps;
    config_maps.first_use().await;
    let mut events = stream::select_all(scopes.iter().map(|scope| {
        let api = scope.api::<PartialObjectMeta<ConfigMap>>(&context.cluster.client);
        watcher(api, Config::default().page_size(PAGE_SIZE).timeout(WATCH_SECONDS))
            .backoff(WatchBackoff::default())
            .boxed()
    }));
    let users = |key| context.env.index().dependencies.users(&Dependency::ConfigMap(key));
    let consumers = |key| context.env.index().consumers.uses.users(&Dependency::ConfigMap(key));
    while let Some(event) = events.next().await {
        match event {
            Ok(Event::Apply(object) | Event::InitApply(object)) => {
                let users = users(key_of(&object));
                if !users.is_empty() {
                    config_maps.record(key_of(&object), object.resource_version().as_deref());
                }
                context.queues.schemas.enqueue_all(users);
                context.queues.consumers.enqueue_all(consumers(key_of(&object)));
            }
            Ok(Event::Delete(object)) => {
                config_maps.remove(&key_of(&object));
                context.queues.schemas.enqueue_all(users(key_of(&object)));
                context.queues.consumers.enqueue_all(consumers(key_of(&object)));
            }
            Ok(Event::Init | Event::InitDone) => {}
            Err(error) => log_failure!(error, "ConfigMap watch failed; retrying"),
        }
    }
}
