//! Measures the time and cost for 1,000 new Schemas of 4 KiB to become Ready on real servers, against a bare loop on
//! 16 connections. `make bench` prints medians of five interleaved runs.
//!
//! By default the registry is Apicurio, and the loop registers, looks up and patches a status. With `REGISTRY_URL` it is
//! that registry, which keeps the 12,000 new subjects, and the loop only registers.
//!
//! Each run's Schemas are created beforehand in a new namespace. The operator runs as a child process with the chart's
//! ServiceAccount; the baseline runs in this process as an admin.

mod calls;
mod cost;
#[path = "../../tests/harness/mod.rs"]
mod harness;
mod yardstick;

use std::collections::HashSet;
use std::pin::pin;
use std::time::{Duration, Instant};

use calls::Calls;
use cost::{Cost, print_table};
use futures::{StreamExt, stream};
use harness::{ApiServer, Operator, Registry, Release, Storage};
use kube::api::PostParams;
use kube::runtime::{WatchStreamExt, watcher};
use kube::{Api, Client, ResourceExt};
use schema_registrar::api::{Schema, condition, find_condition};
use serde_json::json;

const SCHEMAS: usize = 1000;
const RUNS: usize = 5;
const OPERATOR: &str = "system:serviceaccount:registrar:schema-registrar";
const TIMEOUT: Duration = Duration::from_secs(600);

struct Servers {
    api: ApiServer,
    /// None if `REGISTRY_URL` names the registry.
    apicurio: Option<Registry>,
    url: String,
    client: Client,
}

#[tokio::main]
async fn main() {
    // `cargo test` runs this with --test, to see that it builds.
    if std::env::args().any(|argument| argument == "--test") {
        return;
    }
    let servers = start().await;
    println!("{SCHEMAS} Schemas per run, {RUNS} runs of each after one warm-up of each, interleaved");
    let (mut operator, mut yardstick) = (Vec::new(), Vec::new());
    for run in 0..=RUNS {
        let (ours, theirs) = (operator_run(&servers, run).await, yardstick::run(&servers).await);
        println!(
            "{} run {run}: operator {:.2} s, baseline {:.2} s",
            if run == 0 { "warm-up" } else { "measured" },
            ours.seconds,
            theirs.seconds
        );
        if run > 0 {
            operator.push(ours);
            yardstick.push(theirs);
        }
    }
    print_table(&operator, &yardstick);
}

async fn start() -> Servers {
    let api = ApiServer::start("bench").await;
    let (apicurio, url) = match std::env::var("REGISTRY_URL").ok().filter(|url| !url.is_empty()) {
        Some(url) => (None, url.trim_end_matches('/').to_owned()),
        None => {
            let registry = Registry::start("bench", Release::V3_3_3, Storage::Memory).await;
            registry.set_global_level("BACKWARD").await;
            let url = registry.url();
            (Some(registry), url)
        }
    };
    let chart = concat!(env!("CARGO_MANIFEST_DIR"), "/charts/schema-registrar");
    api.helm(&["install", "schema-registrar", chart, "--namespace", "registrar", "--create-namespace"]).await.ok();
    api.kubectl(&["wait", "--for=condition=Established", "crd", "--all"], "").await.ok();
    let client = api.client().await;
    Servers { api, apicurio, url, client }
}

async fn operator_run(servers: &Servers, run: usize) -> Cost {
    let namespace = run_name("operator");
    fill(servers, &namespace).await;
    let writes = api_writes(servers, OPERATOR);
    let kubeconfig = servers.api.service_account("registrar", "schema-registrar").await;
    let started = Instant::now();
    let mut operator = Operator::start(&kubeconfig, &["--log=warn"], &servers.api.folder().join("operator.log"));
    let seconds = until_ready(servers, &namespace, started).await;
    let calls = Calls::of(&operator.metrics().await);
    if run == RUNS {
        calls.print(SCHEMAS);
    }
    let cost = Cost {
        seconds,
        registry_calls: calls.total() as f64 / SCHEMAS as f64,
        api_writes: (api_writes(servers, OPERATOR) - writes) as f64 / SCHEMAS as f64,
        peak_mib: operator.peak_memory() as f64 / f64::from(1 << 20),
        cpu_seconds: operator.cpu().as_secs_f64(),
    };
    operator.sigterm(Duration::from_secs(30)).await;
    // Otherwise the next run's operator would reconcile these too.
    servers.api.kubectl(&["delete", "namespace", &namespace, "--timeout=300s"], "").await.ok();
    cost
}

/// A name that no earlier run has used, also on a registry that outlives this process.
fn run_name(kind: &str) -> String {
    format!("bench-{kind}-{:08x}", fastrand::u32(..))
}

/// Creates a namespace with a SchemaRegistry and unreconciled Schemas.
async fn fill(servers: &Servers, namespace: &str) {
    servers.api.kubectl(&["create", "namespace", namespace], "").await.ok();
    let registry = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry",
        "metadata": { "name": "default", "namespace": namespace },
        "spec": {
            "urls": [servers.url],
            "limits": { "requestsPerSecond": 100_000, "maxInFlight": 16 },
        },
    });
    servers.api.kubectl(&["create", "-f", "-"], &registry.to_string()).await.ok();
    let api: Api<Schema> = Api::namespaced(servers.client.clone(), namespace);
    let creates = (0..SCHEMAS).map(|number| create(&api, namespace, number));
    let mut creates = stream::iter(creates).buffer_unordered(32);
    while creates.next().await.is_some() {}
}

async fn create(api: &Api<Schema>, namespace: &str, number: usize) {
    let schema = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "Schema",
        "metadata": { "name": format!("s{number}") },
        "spec": { "subject": subject(namespace, number), "schema": text(namespace, number) },
    });
    let schema = serde_json::from_value(schema).expect("the benchmark's Schema fits");
    api.create(&PostParams::default(), &schema).await.expect("a Schema is created");
}

fn subject(namespace: &str, number: usize) -> String {
    format!("{namespace}-s{number}-value")
}

/// The text of a Schema: about 4 KiB. It differs between runs, so that the registry never reuses an id.
fn text(namespace: &str, number: usize) -> String {
    let field =
        |field| json!({ "name": format!("field_{number:03}_{field:02}"), "type": ["null", "string"], "default": null });
    let (name, fields) = (format!("Record{number}"), Vec::from_iter((0..63).map(field)));
    json!({ "type": "record", "name": name, "namespace": namespace.replace('-', "_"), "fields": fields }).to_string()
}

/// Uses a watch, which costs the API server only one message per status change.
async fn until_ready(servers: &Servers, namespace: &str, started: Instant) -> f64 {
    let api: Api<Schema> = Api::namespaced(servers.client.clone(), namespace);
    let mut ready = HashSet::new();
    let mut changes = pin!(watcher(api, watcher::Config::default()).touched_objects());
    let all = async {
        while ready.len() < SCHEMAS {
            let schema = changes.next().await.expect("a watch does not end").expect("the watch holds");
            if is_ready(&schema) {
                ready.insert(schema.name_any());
            }
        }
    };
    let in_time = tokio::time::timeout(TIMEOUT, all).await.is_ok();
    assert!(in_time, "waited {TIMEOUT:?} for all Schemas to be Ready: {} are", ready.len());
    started.elapsed().as_secs_f64()
}

fn is_ready(schema: &Schema) -> bool {
    let conditions = schema.status.as_ref().map(|status| status.conditions.as_slice()).unwrap_or_default();
    find_condition(conditions, condition::READY).is_some_and(|ready| ready.status == "True")
}

/// Counts a user's writes in the audit log.
fn api_writes(servers: &Servers, user: &str) -> usize {
    servers.api.audit().iter().filter(|entry| entry.user == user && entry.is_write()).count()
}
