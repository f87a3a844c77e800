//! Triggers a reconcile of the Schemas and consumers that use a ConfigMap when it changes.

use std::collections::BTreeSet;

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
use crate::reconcile::{ObjectKey, key_of};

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

    while let Some(event) = events.next().await {
        match event {
            Ok(Event::Apply(object) | Event::InitApply(object)) => {
                let key = key_of(&object);
                let schemas = schemas_using(context, &key);
                if !schemas.is_empty() {
                    config_maps.record(key.clone(), object.resource_version().as_deref());
                }
                context.queues.schemas.enqueue_all(schemas);
                context.queues.consumers.enqueue_all(consumers_using(context, &key));
            }
            Ok(Event::Delete(object)) => {
                let key = key_of(&object);
                config_maps.remove(&key);
                context.queues.schemas.enqueue_all(schemas_using(context, &key));
                context.queues.consumers.enqueue_all(consumers_using(context, &key));
            }
            Ok(Event::Init | Event::InitDone) => {}
            Err(error) => log_failure!(error, "ConfigMap watch failed; retrying"),
        }
    }
}

fn schemas_using(context: &Context, config_map: &ObjectKey) -> BTreeSet<ObjectKey> {
    context.env.index().dependencies.users(&Dependency::ConfigMap(config_map.clone()))
}

fn consumers_using(context: &Context, config_map: &ObjectKey) -> BTreeSet<ObjectKey> {
    context.env.index().consumers.uses.users(&Dependency::ConfigMap(config_map.clone()))
}
