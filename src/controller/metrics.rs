//! Collects the metrics that are read from the caches at each scrape.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::cache::cluster::Cluster;
use super::context::Context;
use crate::api::{CompatibilityStatus, Reason, Schema, SchemaRegistry, condition, find_condition};
use crate::reconcile::Guarded;
use crate::reconcile::levels::owner::bypassed_global;
use crate::reconcile::{Connection, Env, ObjectKey, key_of, subject_of};
use crate::registry::LevelSource;
use crate::sync::lock;
use crate::telemetry::RegistryFigures;
use crate::telemetry::series::Series;
use crate::telemetry::state::{BackupFigures, OperatorFigures};

/// Collects the health and the request counts of each connection.
pub fn registries(context: &Context) -> Vec<RegistryFigures> {
    // A standby's connections may be outdated, and must not hide the leader's errors.
    if !context.is_leader() {
        return Vec::new();
    }
    context.env.connections.all().iter().map(registry_figures).collect()
}

fn registry_figures(connection: &Arc<Connection>) -> RegistryFigures {
    let ObjectKey { namespace, name } = connection.registry.clone();
    RegistryFigures { namespace, name, is_up: connection.is_up(), calls: connection.counts() }
}

/// Collects the operator's own metrics. Only the leader reports backups and missing ids.
pub fn operator(context: &Context) -> OperatorFigures {
    let cluster = &context.cluster;
    let is_leader = context.is_leader();
    let mut figures =
        OperatorFigures { is_leader, forbidden: cluster.listing.forbidden.namespaces(), ..Default::default() };
    count_resources(cluster, &mut figures);
    for schema in cluster.schemas.all() {
        if let Ok(schema) = &schema.0 {
            figures.bypassed.extend(bypasses(schema, &context.env));
        }
    }

    for connection in context.env.connections.all() {
        let ObjectKey { namespace, name } = &connection.registry;
        figures.latencies.push((namespace.clone(), name.clone(), connection.latency()));
        if is_leader && let Some(findings) = connection.ledger.findings() {
            figures.missing_ids.push((namespace.clone(), name.clone(), findings.gone().count()));
        }
    }

    if is_leader {
        for registry in cluster.registries.all() {
            if let Ok(decoded) = &registry.0 {
                figures.backups.extend(backup(decoded, context));
            }
        }
    }
    figures
}

/// Counts the cached resources by kind, reason and state, and lists those that are not Ready.
fn count_resources(cluster: &Cluster, figures: &mut OperatorFigures) {
    for schema in cluster.schemas.all() {
        count(figures, "Schema", &schema, |schema| Some(&schema.status.as_ref()?.conditions));
    }
    for config in cluster.configs.all() {
        count(figures, "SubjectConfig", &config, |config| Some(&config.status.as_ref()?.conditions));
    }
    for consumer in cluster.consumers.all() {
        count(figures, "SchemaConsumer", &consumer, |consumer| Some(&consumer.status.as_ref()?.conditions));
    }
    for registry in cluster.registries.all() {
        let kind = if key_of(&*registry).is_cluster_scoped() { "ClusterSchemaRegistry" } else { "SchemaRegistry" };
        count(figures, kind, &registry, |registry| Some(&registry.status.as_ref()?.conditions));
    }
}

fn count<K>(
    figures: &mut OperatorFigures,
    kind: &'static str,
    object: &Guarded<K>,
    conditions: fn(&K) -> Option<&Vec<Condition>>,
) where
    Guarded<K>: kube::Resource,
{
    let (reason, state) = labels(object, conditions);
    if state != "ready" {
        let ObjectKey { namespace, name } = key_of(object);
        figures.not_ready.push(Series { kind, namespace, name, reason: reason.clone(), state });
    }
    *figures.resources.entry((kind, reason, state)).or_default() += 1;
}

/// The ways in which others have gone around a Schema. `spec.acknowledge` does not hide them.
fn bypasses(schema: &Schema, env: &Env) -> Vec<Series> {
    let Some(status) = &schema.status else { return Vec::new() };
    let mut reasons = Vec::new();
    if find_condition(&status.conditions, condition::DRIFTED).is_some() {
        reasons.push(Reason::Drifted.as_str());
    }
    if let Some(CompatibilityStatus { level: Some(level), level_source: Some(source), .. }) = &status.compatibility
        && *source == LevelSource::Subject.to_string()
        && subject_of(schema).is_some_and(|subject| bypassed_global(schema, &subject, *level, env).is_some())
    {
        reasons.push("UndeclaredLevel");
    }
    let series = |reason: &str| {
        let ObjectKey { namespace, name } = key_of(schema);
        Series { kind: "Schema", namespace, name, reason: reason.to_owned(), state: "ready" }
    };
    reasons.into_iter().map(series).collect()
}

/// Computes the age of a registry resource's newest backup. None without `spec.backup`.
///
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
fn labels<K>(object: &Guarded<K>, conditions: fn(&K) -> Option<&Vec<Condition>>) -> (String, &'static str) {
    let Ok(object) = &object.0 else { return (Reason::InvalidResource.to_string(), "stalled") };
    let conditions = conditions(object).map_or(&[][..], Vec::as_slice);
    let Some(ready) = find_condition(conditions, condition::READY) else {
        return (Reason::Progressing.to_string(), "reconciling");
    };
    let state = match ready.reason.as_str() {
        "Paused" | "Planned" => "suspended",
        _ if ready.status == "True" => "ready",
        // A long wait has its own alert.
        _ if find_condition(conditions, condition::DEADLINE_EXCEEDED).is_some() => "reconciling",
        _ if find_condition(conditions, condition::STALLED).is_some() => "stalled",
        _ => "reconciling",
    };
    (ready.reason.replace(|c: char| !c.is_ascii_alphanumeric(), ""), state)
}
