//! Measures the time and cost for 1,000 new Schemas of 4 KiB to become Ready on real servers, against two bare loops on
//! 16 connections. `make bench` prints the medians of five interleaved runs.
//!
//! The registry is Apicurio, or the one at `REGISTRY_URL`. It first gets 10,000 versions. Each run permanently deletes the
//! subjects that it created, so that all runs start from that number.
//!
//! Each run's Schemas are created beforehand in a new namespace. The operator runs as a child process with the chart's
//! ServiceAccount; the loops run in this process as an admin.
//!
//! Then `apply` registers the same texts from files. With `ONLY=apply`, the operator is left out.

mod apply;
mod calls;
mod cost;
mod existing;
mod loops;

use std::collections::HashSet;
use std::pin::pin;
use std::time::{Duration, Instant};

use futures::{Stream, StreamExt, TryStreamExt, stream};
use kube::api::{ListParams, PostParams};
use kube::core::PartialObjectMeta;
use kube::runtime::{WatchStreamExt, watcher};
use kube::{Api, Client, ResourceExt};
use schema_registrar::api::{Schema, condition, find_condition};
use serde_json::json;
use test_support::harness::{self, ApiServer, Operator, Registry};

use calls::Calls;
use cost::{Cost, print_table};
use existing::ExistingVersions;

const SCHEMAS: usize = 1000;
const RUNS: usize = 5;
/// A Java registry needs thousands of requests until its code is compiled.
const WARM_UPS: usize = 2;
const OPERATOR: &str = "system:serviceaccount:registrar:schema-registrar";

struct Servers {
    api: ApiServer,
    /// None if `REGISTRY_URL` names the registry.
    _apicurio: Option<Registry>,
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
    println!("registering {} versions to start from", existing::VERSIONS);
    let existing = ExistingVersions::register(&servers).await;
    println!("{SCHEMAS} Schemas per run, {RUNS} runs of each after {WARM_UPS} warm-ups, interleaved");
    if !std::env::var("ONLY").is_ok_and(|part| part == "apply") {
        measure_operator(&servers).await;
    }
    apply::measure(&servers).await;
    existing.delete(&servers).await;
}

async fn measure_operator(servers: &Servers) {
    let mut rounds = Vec::new();
    for round in 1..=WARM_UPS + RUNS {
        let operator = operator_run(servers, round == WARM_UPS + RUNS).await;
        let registering = loops::register(servers).await;
        let reporting = loops::register_and_report(servers).await;
        println!(
            "{} {round}: operator {:.2} s, register {:.2} s, with status {:.2} s",
            if round <= WARM_UPS { "warm-up" } else { "run" },
            operator.seconds,
            registering.seconds,
            reporting.seconds
        );
        rounds.push([operator, registering, reporting]);
    }
    print_table(&rounds[WARM_UPS..]);
}

async fn start() -> Servers {
    let api = ApiServer::start("bench").await;
    let (apicurio, url) = match std::env::var("REGISTRY_URL").ok().filter(|url| !url.is_empty()) {
        Some(url) => (None, url.trim_end_matches('/').to_owned()),
        None => {
            let registry = Registry::start_with("bench", &[]).await;
            registry.set_global_level("BACKWARD").await;
            let url = registry.url();
            (Some(registry), url)
        }
    };
    let chart = concat!(env!("CARGO_MANIFEST_DIR"), "/charts/schema-registrar");
    api.helm(&["install", "schema-registrar", chart, "--namespace", "registrar", "--create-namespace"]).await.ok();
    api.kubectl(&["wait", "--for=condition=Established", "crd", "--all"], "").await.ok();
    let client = api.client().await;
    Servers { api, _apicurio: apicurio, url, client }
}

async fn operator_run(servers: &Servers, prints_calls: bool) -> Cost {
    let namespace = run_name("operator");
    fill(servers, &namespace).await;
    let writes = api_writes(servers, OPERATOR);
    let kubeconfig = servers.api.service_account("registrar", "schema-registrar").await;
    let changes = watch_changes(servers, &namespace).await;
    let started = Instant::now();
    let mut operator = Operator::start(&kubeconfig, &["--log=warn"], &servers.api.folder().join("operator.log"));
    let seconds = until_ready(servers, &namespace, changes, started).await;
    let calls = Calls::of(&operator.metrics().await);
    if prints_calls {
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
    clean_up(servers, &namespace).await;
    cost
}

/// Deletes a run's namespace, if it has one, and its subjects.
async fn clean_up(servers: &Servers, name: &str) {
    servers.api.kubectl(&["delete", "namespace", name, "--ignore-not-found", "--timeout=300s"], "").await.ok();
    delete_subjects(servers, name, SCHEMAS).await;
}

async fn delete_subjects(servers: &Servers, name: &str, count: usize) {
    let http = harness::http();
    let delete = async |number: usize| {
        for is_permanent in [false, true] {
            let url = format!("{}/subjects/{}?permanent={is_permanent}", servers.url, subject(name, number));
            http.delete(url).send().await.and_then(reqwest::Response::error_for_status).expect("a subject is deleted");
        }
    };
    stream::iter(0..count).for_each_concurrent(loops::AT_ONCE, delete).await;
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
        "spec": { "urls": [servers.url] },
    });
    servers.api.kubectl(&["create", "-f", "-"], &registry.to_string()).await.ok();
    let api: Api<Schema> = Api::namespaced(servers.client.clone(), namespace);
    let creates = (0..SCHEMAS).map(|number| create(&api, namespace, number));
    let mut creates = stream::iter(creates).buffer_unordered(32);
    while creates.next().await.is_some() {}
}

async fn create(api: &Api<Schema>, namespace: &str, number: usize) {
    let spec = json!({ "subject": subject(namespace, number), "schema": text(namespace, number) });
    let schema = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "Schema",
        "metadata": { "name": format!("s{number}") },
        "spec": spec,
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

/// The names of the Schemas that change from now on. Watches only metadata, to take little CPU from the measurement.
async fn watch_changes(servers: &Servers, namespace: &str) -> impl Stream<Item = String> {
    let api: Api<PartialObjectMeta<Schema>> = Api::namespaced(servers.client.clone(), namespace);
    // The API server ends a watch that falls behind, and this watcher resumes it.
    let mut events = watcher(api, watcher::Config::default()).boxed();
    while !matches!(events.try_next().await.expect("Schemas are listed"), Some(watcher::Event::InitDone)) {}
    events.applied_objects().map(|schema| schema.expect("the watch holds").name_any())
}

/// The seconds until the last change after which every Schema is Ready.
async fn until_ready(servers: &Servers, namespace: &str, changes: impl Stream<Item = String>, started: Instant) -> f64 {
    let api: Api<Schema> = Api::namespaced(servers.client.clone(), namespace);
    let mut pending: HashSet<_> = (0..SCHEMAS).map(|number| format!("s{number}")).collect();
    let mut changes = pin!(changes);
    loop {
        while !pending.is_empty() {
            let change = tokio::time::timeout(harness::TIMEOUT, changes.next()).await;
            pending.remove(&change.ok().flatten().expect("the operator makes progress"));
        }
        let seconds = started.elapsed().as_secs_f64();
        let all = api.list(&ListParams::default()).await.expect("Schemas are listed");
        pending.extend(all.iter().filter(|schema| !is_ready(schema)).map(ResourceExt::name_any));
        if pending.is_empty() {
            return seconds;
        }
    }
}

fn is_ready(schema: &Schema) -> bool {
    let conditions = schema.status.as_ref().map(|status| status.conditions.as_slice()).unwrap_or_default();
    find_condition(conditions, condition::READY).is_some_and(|ready| ready.status == "True")
}

/// Counts a user's writes in the audit log.
fn api_writes(servers: &Servers, user: &str) -> usize {
    servers.api.audit().iter().filter(|entry| entry.user == user && entry.is_write()).count()
}
