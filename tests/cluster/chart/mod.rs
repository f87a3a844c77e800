//! Tests the chart with Helm and a real API server.

mod alerts;
mod dependency;
mod installed;
mod names;
mod pod_security;
mod rendered;
mod rights;
mod values;

use std::path::PathBuf;

use serde_json::Value;
use test_support::harness;

pub fn chart() -> String {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("charts/schema-registrar").display().to_string()
}

/// The output of `helm template` for the release `demo` in the namespace `kafka`.
async fn rendered(arguments: &[&str]) -> Vec<Value> {
    let folder = chart();
    let command = ["template", "demo", &folder, "--namespace", "kafka"];
    documents(&harness::helm_offline(&[&command, arguments].concat()).await.ok())
}

/// Every document of a stream of YAML.
fn documents(yaml: &str) -> Vec<Value> {
    serde_saphyr::from_multiple(yaml).expect("Helm writes YAML")
}

/// The only document of a kind.
fn the<'a>(kind: &str, documents: &'a [Value]) -> &'a Value {
    let mut found = documents.iter().filter(|document| document["kind"] == kind);
    let first = found.next().expect("there is one of the kind");
    assert!(found.next().is_none(), "there is one {kind} only");
    first
}

/// The operator's container in the Deployment.
fn container(documents: &[Value]) -> &Value {
    let containers = &the("Deployment", documents)["spec"]["template"]["spec"]["containers"];
    assert_eq!(containers.as_array().map(Vec::len), Some(1));
    &containers[0]
}

/// The chart of the last release, from `git archive --prefix=schema-registrar/ COMMIT:charts/schema-registrar`.
pub const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/chart/released/0d5abb22.tgz");
