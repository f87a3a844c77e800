//! Caches the labels of namespaces, and re-evaluates access when they change.

use std::collections::HashSet;
use std::sync::Arc;

use futures::StreamExt;
use k8s_openapi::api::core::v1::Namespace;
use kube::core::PartialObjectMeta;
use kube::runtime::watcher::Event;
use kube::{Api, ResourceExt};

use super::watch::events;
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::reconcile::NamespaceInfo;
use crate::sync::lock;

/// Keeps the namespace cache current. Never returns.
pub async fn watch(context: &Context) {
    let cluster = &context.cluster;
    let mut events = events(Api::<PartialObjectMeta<Namespace>>::all(cluster.client.clone()), cluster.listing.clone());
    let mut listed = HashSet::new();
    while let Some(event) = events.next().await {
        match event {
            Ok(Event::InitApply(namespace)) => {
                listed.insert(namespace.name_any());
                update(context, &namespace);
            }
            Ok(Event::Apply(namespace)) => update(context, &namespace),
            Ok(Event::Delete(namespace)) => drop(lock(&cluster.namespaces).remove(&namespace.name_any())),
            Ok(Event::Init) => listed.clear(),
            Ok(Event::InitDone) => {
                lock(&cluster.namespaces).retain(|name, _| listed.contains(name));
                cluster.namespaces_synced.send_replace(true);
            }
            Err(error) => log_failure!(error, "Namespace watch failed; retrying"),
        }
    }
}

/// Caches a namespace, and enqueues its resources if a namespace selector may now match differently.
fn update(context: &Context, namespace: &PartialObjectMeta<Namespace>) {
    let cluster = &context.cluster;
    let name = namespace.name_any();
    let info = NamespaceInfo {
        labels: namespace.labels().clone(),
        is_terminating: namespace.metadata.deletion_timestamp.is_some(),
    };
    let before = lock(&cluster.namespaces).insert(name.clone(), Arc::new(info));

    let has_new_labels = before.is_none_or(|before| before.labels != *namespace.labels());
    if !has_new_labels || !*cluster.namespaces_synced.borrow() {
        return;
    }
    let with_selectors = cluster.registries.keys_where(|registry| registry.spec.selects_namespaces());
    if !with_selectors.is_empty() {
        enqueue_resources(context, &name);
    }
}

/// Enqueues a namespace's resources, and those elsewhere that a change of their access affects: resources that compete
/// for a subject, and the Schemas whose subjects its consumers read.
fn enqueue_resources(context: &Context, namespace: &str) {
    let configs = context.cluster.configs.keys_in(namespace);
    let schemas = context.cluster.schemas.keys_in(namespace);
    if !configs.is_empty() || !schemas.is_empty() {
        context.enqueue_contested();
    }
    context.queues.configs.enqueue_all(configs);
    context.queues.schemas.enqueue_all(schemas);
    context.enqueue_consumers_and_producers(context.cluster.consumers.keys_in(namespace));
}
