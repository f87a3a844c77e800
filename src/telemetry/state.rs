//! Metrics of the operator's current state, which are collected at each scrape and so leave no stale series.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::OnceLock;

use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric as _};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::histogram::Histogram;

use super::series::{self, Series};

#[derive(Default)]
pub struct OperatorFigures {
    pub is_leader: bool,
    /// The number of resources by kind, reason and state.
    pub resources: BTreeMap<(&'static str, String, &'static str), i64>,
    pub not_ready: Vec<Series>,
    /// The Schemas whose subject has a version or a level from somewhere else.
    pub bypassed: Vec<Series>,
    /// The request latency of each registry, with the namespace and name of its resource.
    pub latencies: Vec<(String, String, Histogram)>,
    /// The watched namespaces that cannot be listed.
    pub forbidden: BTreeSet<String>,
    pub backups: Vec<BackupFigures>,
    /// The number of known ids that each registry lacks, with the namespace and name of its resource.
    pub missing_ids: Vec<(String, String, i64)>,
}

/// The backups of one registry resource.
pub struct BackupFigures {
    pub namespace: String,
    pub name: String,
    /// The time since the registry was last found to equal its newest backup.
    pub age_seconds: i64,
    pub interval_seconds: i64,
}

#[derive(Default)]
pub struct StateCollector(pub OnceLock<Box<dyn Fn() -> OperatorFigures + Send + Sync>>);

impl fmt::Debug for StateCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StateCollector")
    }
}

impl prometheus_client::collector::Collector for StateCollector {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        let figures = self.0.get().map(|collect| collect()).unwrap_or_default();
        encoder
            .encode_descriptor("leader", "Whether this replica reconciles", None, MetricType::Gauge)?
            .encode_gauge(&i64::from(figures.is_leader))?;
        let mut resources =
            encoder.encode_descriptor("resources", "Resources, by the reason of Ready", None, MetricType::Gauge)?;
        for ((kind, reason, state), count) in &figures.resources {
            resources.encode_family(&[("kind", *kind), ("reason", reason), ("state", state)])?.encode_gauge(count)?;
        }
        let help = "A resource that is not Ready";
        let mut gauge = encoder.encode_descriptor("resource_not_ready", help, None, MetricType::Gauge)?;
        for Series { kind, namespace, name, reason, state } in series::within_limit(figures.not_ready) {
            let labels =
                [("kind", kind), ("namespace", &namespace), ("name", &name), ("reason", &reason), ("state", state)];
            gauge.encode_family(&labels)?.encode_gauge(&1_i64)?;
        }
        let help = "A Schema whose subject has another client's version, or an undeclared, weaker level";
        let mut gauge = encoder.encode_descriptor("schema_bypassed", help, None, MetricType::Gauge)?;
        for Series { namespace, name, reason, .. } in series::within_limit(figures.bypassed) {
            let labels = [("namespace", namespace.as_str()), ("name", &name), ("reason", &reason)];
            gauge.encode_family(&labels)?.encode_gauge(&1_i64)?;
        }
        let help = "A watched namespace that cannot be listed";
        let mut forbidden = encoder.encode_descriptor("namespace_forbidden", help, None, MetricType::Gauge)?;
        for namespace in &figures.forbidden {
            forbidden.encode_family(&[("namespace", namespace.as_str())])?.encode_gauge(&1_i64)?;
        }
        let mut backup_gauge = |name, help, value: fn(&BackupFigures) -> i64| {
            let mut gauge = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            figures.backups.iter().try_for_each(|backup| {
                let labels = [("namespace", backup.namespace.as_str()), ("name", &backup.name)];
                gauge.encode_family(&labels)?.encode_gauge(&value(backup))
            })
        };
        backup_gauge("backup_age_seconds", "Time since the last successful backup", |backup| backup.age_seconds)?;
        backup_gauge("backup_interval_seconds", "The declared time between backups", |backup| backup.interval_seconds)?;
        let help = "Known schema ids that are gone or stand for another schema";
        let mut missing_ids = encoder.encode_descriptor("missing_ids", help, None, MetricType::Gauge)?;
        for (namespace, name, count) in &figures.missing_ids {
            missing_ids.encode_family(&[("namespace", &**namespace), ("name", name)])?.encode_gauge(count)?;
        }
        let mut seconds = encoder.encode_descriptor(
            "registry_request_seconds",
            "Registry request duration",
            None,
            MetricType::Histogram,
        )?;
        figures.latencies.iter().try_for_each(|(namespace, name, latency)| {
            latency.encode(seconds.encode_family(&[("namespace", &**namespace), ("name", name)])?)
        })
    }
}
