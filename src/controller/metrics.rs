//! Collects the metrics that are read from the caches at each scrape.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::context::Context;
use crate::api::{Reason, SchemaRegistry, condition, find_condition};
use crate::reconcile::resources::Guarded;
use crate::reconcile::{Connection, ObjectKey, key_of};
use crate::sync::lock;
use crate::telemetry::RegistryFigures;
use crate::telemetry::state::{BackupFigures, OperatorFigures};

pub fn registries(context: &Context) -> Vec<RegistryFigures> {
    let figures = |connection: &Arc<Connection>| RegistryFigures {
        namespace: connection.registry.namespace.clone(),
        name: connection.registry.name.clone(),
        is_up: connection.failure().is_none(),
        calls: connection.counts(),
    };
    // A standby's connections may be outdated, and must not hide the leader's errors.
    context.env.connections.all().iter().filter(|_| context.is_leader()).map(figures).collect()
}

pub fn operator(context: &Context) -> OperatorFigures {
    let (cluster, mut resources) = (&context.cluster, BTreeMap::new());
    let mut count = |kind, (reason, state)| *resources.entry((kind, reason, state)).or_default() += 1;
    cluster.schemas.all().iter().for_each(|it| count("Schema", state(it, |it| Some(&it.status.as_ref()?.conditions))));
    for config in cluster.configs.all() {
        count("SubjectConfig", state(&config, |it| Some(&it.status.as_ref()?.conditions)));
    }
    for consumer in cluster.consumers.all() {
        count("SchemaConsumer", state(&consumer, |it| Some(&it.status.as_ref()?.conditions)));
    }
    for registry in cluster.registries.all() {
        let kind = if key_of(&*registry).is_cluster_scoped() { "ClusterSchemaRegistry" } else { "SchemaRegistry" };
        count(kind, state(&registry, |it| Some(&it.status.as_ref()?.conditions)));
    }
    let latency = |it: &Arc<Connection>| (it.registry.namespace.clone(), it.registry.name.clone(), it.latency());
    let latencies = context.env.connections.all().iter().map(latency).collect();
    let registries = if context.is_leader() { cluster.registries.all() } else { Vec::new() };
    let backups =
        registries.iter().flat_map(|registry| &registry.0).filter_map(|registry| backup(registry, context)).collect();
    let connections = if context.is_leader() { context.env.connections.all() } else { Vec::new() };
    let missing_ids = connections.iter().filter_map(|connection| {
        let ObjectKey { namespace, name } = connection.registry.clone();
        Some((namespace, name, connection.ledger.findings()?.gone().count()))
    });
    OperatorFigures {
        missing_ids: missing_ids.collect(),
        is_leader: context.is_leader(),
        resources,
        latencies,
        forbidden: cluster.forbidden.namespaces(),
        backups,
    }
}

/// Without a success since the connection was opened, the age counts from the backup in status, or from the
/// resource's creation.
fn backup(registry: &SchemaRegistry, context: &Context) -> Option<BackupFigures> {
    let interval_seconds = registry.spec.backup.as_ref()?.interval_seconds.into();
    let confirmed =
        context.env.connections.existing(registry).and_then(|connection| lock(&connection.backup).confirmed_at);
    let recorded = || registry.status.as_ref()?.backup.as_ref()?.time.parse().ok();
    let since = confirmed.or_else(recorded).or_else(|| Some(registry.metadata.creation_timestamp.as_ref()?.0))?;
    let ObjectKey { namespace, name } = key_of(registry);
    let age_seconds = context.env.now().0.duration_since(since).as_secs().max(0);
    Some(BackupFigures { namespace, name, age_seconds, interval_seconds })
}

/// The `reason` and `state` labels of a resource.
fn state<K>(object: &Guarded<K>, conditions: fn(&K) -> Option<&Vec<Condition>>) -> (String, &'static str) {
    let Ok(object) = &object.0 else { return (Reason::InvalidResource.to_string(), "stalled") };
    let conditions = conditions(object).map_or(&[][..], Vec::as_slice);
    let Some(ready) = find_condition(conditions, condition::READY) else {
        return (Reason::Progressing.to_string(), "reconciling");
    };
    let state = match ready.reason.as_str() {
        "Paused" | "Planned" => "suspended",
        _ if ready.status == "True" => "ready",
        _ if find_condition(conditions, condition::STALLED).is_some() => "stalled",
        _ => "reconciling",
    };
    (ready.reason.replace(|c: char| !c.is_ascii_alphanumeric(), ""), state)
}
