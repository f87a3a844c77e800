//! Prometheus metrics. Labels come from bounded sets, or have a limit on the number of their series.

use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeLabelSet, EncodeMetric, text};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::registry::Registry;

use super::state::{OperatorFigures, StateCollector};
use crate::registry::CallCount;
use crate::sync::lock;

const HELD: &str = "held";
const REGISTERED: &str = "registered";
const PANICKED: &str = "panicked";
/// The kinds that have a controller. That of SchemaRegistry also reconciles each ClusterSchemaRegistry.
const KINDS: [&str; 4] = ["Schema", "SchemaConsumer", "SchemaRegistry", "SubjectConfig"];

/// Buckets from 1 ms to 16 s.
fn seconds() -> Histogram {
    Histogram::new(exponential_buckets(0.001, 4.0, 8))
}

/// The operator's metrics.
pub struct Metrics {
    registry: Mutex<Registry>,
    reconciles: Family<Reconcile, Counter>,
    reconcile_seconds: Family<Kind, Histogram>,
    status_writes: Family<Kind, Counter>,
    disagreements: Family<Disagreement, Counter>,
    rejections: Family<[(&'static str, String); 1], Counter>,
    consumer_breaks: Family<[(&'static str, &'static str); 1], Counter>,
    state: Arc<StateCollector>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct Disagreement {
    namespace: String,
    name: String,
    refused_by: &'static str,
}

impl Disagreement {
    fn new(namespace: &str, name: &str, refused_by: RefusedBy) -> Disagreement {
        let refused_by = match refused_by {
            RefusedBy::Operator => "operator",
            RefusedBy::Registry => "registry",
        };
        Disagreement { namespace: namespace.to_owned(), name: name.to_owned(), refused_by }
    }
}

/// Which side rejects a change when the registry and the engine disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusedBy {
    /// The operator's own check.
    Operator,
    /// The registry.
    Registry,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct Kind {
    kind: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct Reconcile {
    kind: String,
    outcome: &'static str,
}

/// The metrics of one registry.
#[derive(Clone, Debug)]
pub struct RegistryFigures {
    /// The namespace of the registry resource.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// Whether the registry is available.
    pub is_up: bool,
    /// Request counts by method, path template and outcome.
    pub calls: Vec<CallCount>,
}

impl Default for Metrics {
    fn default() -> Self {
        let (reconciles, status_writes) = (Family::<_, Counter>::default(), Family::default());
        // A series that first appears at 1 shows no increase, so the first panic would cause no alert.
        for kind in KINDS {
            drop(reconciles.get_or_create(&Reconcile { kind: kind.to_owned(), outcome: PANICKED }));
        }
        let reconcile_seconds = Family::new_with_constructor(seconds as fn() -> Histogram);
        let mut registry = Registry::with_prefix("schema_registrar");
        registry.register("reconciles", "Reconciles, by outcome", reconciles.clone());
        registry.register("reconcile_seconds", "Reconcile duration", reconcile_seconds.clone());
        registry.register("status_writes", "Status writes to the API server", status_writes.clone());
        let disagreements = Family::default();
        registry.register(
            "verdict_disagreements",
            "Changes rejected by only the registry or only the operator",
            disagreements.clone(),
        );
        let (rejections, state) = (Family::default(), Arc::new(StateCollector::default()));
        registry.register("rejections", "Rejected changes, by their first violated rule", rejections.clone());
        let consumer_breaks = Family::<_, Counter>::default();
        // Both series start at 0, so that a rate shows the first break.
        for outcome in [HELD, REGISTERED] {
            drop(consumer_breaks.get_or_create(&[("outcome", outcome)]));
        }
        registry.register("consumer_breaks", "Changes that break a consumer, by outcome", consumer_breaks.clone());
        registry.register_collector(Box::new(state.clone()));
        Metrics {
            registry: Mutex::new(registry),
            rejections,
            consumer_breaks,
            state,
            reconciles,
            reconcile_seconds,
            status_writes,
            disagreements,
        }
    }
}

impl Metrics {
    /// Records a finished reconcile.
    pub fn looked(&self, kind: &str, took: Duration, ended_well: bool) {
        let outcome = if ended_well { "done" } else { PANICKED };
        self.reconciles.get_or_create(&Reconcile { kind: kind.to_owned(), outcome }).inc();
        self.reconcile_seconds.get_or_create(&Kind { kind: kind.to_owned() }).observe(took.as_secs_f64());
    }

    /// Counts a rejected change.
    pub fn rejected(&self, rule: &str) {
        self.rejections.get_or_create(&[("rule", rule.to_owned())]).inc();
    }

    /// Counts a change that breaks a consumer.
    pub(crate) fn broke_consumers(&self, is_registered: bool) {
        self.consumer_breaks.get_or_create(&[("outcome", if is_registered { REGISTERED } else { HELD })]).inc();
    }

    pub(crate) fn collect_operator(&self, figures: impl Fn() -> OperatorFigures + Send + Sync + 'static) {
        let _ = self.state.0.set(Box::new(figures));
    }

    /// Counts a status write.
    pub fn status_written(&self, kind: &str) {
        self.status_writes.get_or_create(&Kind { kind: kind.to_owned() }).inc();
    }

    /// Counts a disagreement between the registry and the engine.
    pub fn disagreed(&self, namespace: &str, name: &str, refused_by: RefusedBy) {
        self.disagreements.get_or_create(&Disagreement::new(namespace, name, refused_by)).inc();
    }

    /// Removes the series of a deleted registry resource.
    pub fn forget_registry(&self, namespace: &str, name: &str) {
        for refused_by in [RefusedBy::Operator, RefusedBy::Registry] {
            let labels = Disagreement::new(namespace, name, refused_by);
            self.disagreements.remove(&labels);
        }
    }

    /// Sets the function that provides registry metrics at each scrape.
    pub fn collect_registries(&self, figures: impl Fn() -> Vec<RegistryFigures> + Send + Sync + 'static) {
        let collector = Registries(Box::new(figures));
        lock(&self.registry).register_collector(Box::new(collector));
    }

    /// Renders all metrics in the Prometheus text format.
    pub fn render(&self) -> Result<String, fmt::Error> {
        let mut out = String::new();
        text::encode(&mut out, &lock(&self.registry))?;
        Ok(out)
    }
}

/// Collects at scrape time, so that a deleted registry leaves no series.
struct Registries(Box<dyn Fn() -> Vec<RegistryFigures> + Send + Sync>);

impl fmt::Debug for Registries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Registries")
    }
}

impl Collector for Registries {
    fn encode(&self, mut encoder: DescriptorEncoder) -> Result<(), fmt::Error> {
        let all = (self.0)();
        let mut up =
            encoder.encode_descriptor("registry_up", "Whether the registry is available", None, MetricType::Gauge)?;
        for registry in &all {
            let labels = [("namespace", registry.namespace.as_str()), ("name", registry.name.as_str())];
            ConstGauge::new(i64::from(registry.is_up)).encode(up.encode_family(&labels)?)?;
        }
        let mut calls = encoder.encode_descriptor(
            "registry_calls",
            "Calls to the registry, retries included",
            None,
            MetricType::Counter,
        )?;
        for registry in &all {
            for CallCount { route, outcome, count } in &registry.calls {
                let labels = [
                    ("namespace", registry.namespace.as_str()),
                    ("name", registry.name.as_str()),
                    ("method", route.method()),
                    ("route", route.template()),
                    ("outcome", outcome.as_str()),
                ];
                ConstCounter::new(*count).encode(calls.encode_family(&labels)?)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::registry::{Outcome, Route};

    #[test]
    fn ten_thousand_resources_with_the_longest_names_take_less_than_half_a_mib() {
        let resource = |number: usize| crate::telemetry::series::Series {
            kind: "ClusterSchemaRegistry",
            namespace: format!("{:063}", number % 40),
            name: format!("{number:0253}"),
            reason: "RegistryIdentityChanged".into(),
            state: "reconciling",
        };
        let metrics = Metrics::default();
        metrics.collect_operator(move || OperatorFigures {
            not_ready: (0..10_000).map(resource).collect(),
            ..OperatorFigures::default()
        });
        let size = metrics.render().unwrap().len();
        assert!((400_000..1 << 19).contains(&size), "{size} bytes");
    }

    #[test]
    fn metrics_are_rendered_with_their_labels() {
        let metrics = Metrics::default();
        metrics.looked("Schema", Duration::from_millis(3), true);
        metrics.status_written("Schema");
        metrics.disagreed("shop", "default", RefusedBy::Operator);
        metrics.collect_registries(|| {
            let calls = vec![CallCount { route: Route::VERSIONS, outcome: Outcome::Success, count: 7 }];
            vec![RegistryFigures { namespace: "shop".into(), name: "default".into(), is_up: true, calls }]
        });
        let text = metrics.render().unwrap();
        for line in [
            "schema_registrar_reconciles_total{kind=\"Schema\",outcome=\"done\"} 1",
            "schema_registrar_reconciles_total{kind=\"Schema\",outcome=\"panicked\"} 0",
            "schema_registrar_status_writes_total{kind=\"Schema\"} 1",
            "schema_registrar_verdict_disagreements_total{namespace=\"shop\",name=\"default\",refused_by=\"operator\"} 1",
            "schema_registrar_registry_up{namespace=\"shop\",name=\"default\"} 1",
            "schema_registrar_registry_calls_total{namespace=\"shop\",name=\"default\",method=\"GET\",route=\"/subjects/{subject}/versions\",outcome=\"success\"} 7",
        ] {
            assert!(text.contains(line), "{line} is not in\n{text}");
        }
        metrics.forget_registry("shop", "default");
        assert!(!metrics.render().unwrap().contains("refused_by=\"operator\""), "the registry resource is gone");
    }
}
