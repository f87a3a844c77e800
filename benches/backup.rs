//! Measures `backup` and `restore` of 20,000 versions against bare loops, and the operator's memory for a backup.
//!
//! `REGISTRY_URL` and `RESTORE_URL` must name two empty, disposable Confluent registries.

use std::time::{Duration, Instant};

use futures::{StreamExt, stream};
use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;
use test_support::harness::{self, ApiServer, S3, chart, s3};

#[path = "common/command.rs"]
mod command;

use command::run;

const SUBJECTS: usize = 5_000;
const VERSIONS: usize = 4;
/// The concurrency of the commands.
const LANES: usize = 8;
const READ_ROUNDS: usize = 3;
const TIMEOUT: Duration = Duration::from_secs(3600);

/// A schema of about 1 KiB.
fn text(subject: usize, version: usize) -> String {
    // Random names keep the text from compressing unrealistically well.
    let mut random = fastrand::Rng::with_seed(subject as u64);
    let mut name = || (0..12).map(|_| random.lowercase()).collect::<String>();
    let fields: Vec<_> =
        (0..13 + version).map(|_| json!({"name": name(), "type": ["null", "string"], "default": null})).collect();
    json!({"type": "record", "name": format!("R{subject}"), "fields": fields}).to_string()
}

struct Bare {
    client: reqwest::Client,
    url: String,
}

impl Bare {
    async fn get(&self, path: &str) -> Vec<u8> {
        let response = self.client.get(format!("{}{path}", self.url)).send().await.expect("the registry answers");
        response.bytes().await.expect("a body").into()
    }

    async fn write(&self, method: reqwest::Method, path: &str, body: Value) {
        let request =
            self.client.request(method, format!("{}{path}", self.url)).header("content-type", "application/json");
        let response = request.body(body.to_string()).send().await.and_then(reqwest::Response::error_for_status);
        response.expect("the write is accepted").bytes().await.expect("a body");
    }

    async fn import(&self) -> Duration {
        let started = Instant::now();
        self.write(reqwest::Method::PUT, "/mode?force=true", json!({"mode": "IMPORT"})).await;
        let import = async |at: usize| {
            let (subject, version) = (at / VERSIONS, at % VERSIONS + 1);
            let body = json!({"id": at + 1, "version": version, "schema": text(subject, version)});
            self.write(reqwest::Method::POST, &format!("/subjects/s{subject}/versions"), body).await;
        };
        stream::iter(0..SUBJECTS * VERSIONS).for_each_concurrent(LANES, import).await;
        self.write(reqwest::Method::PUT, "/mode", json!({"mode": "READWRITE"})).await;
        started.elapsed()
    }

    /// The reads of a backup: the subjects, the versions twice, and each subject's config and mode.
    async fn read(&self) -> Duration {
        let started = Instant::now();
        for offset in (0..=SUBJECTS).step_by(1000) {
            self.get(&format!("/subjects?deleted=true&offset={offset}&limit=1000")).await;
        }
        for offset in (0..2).flat_map(|_| (0..=SUBJECTS * VERSIONS).step_by(1000)) {
            self.get(&format!("/schemas?deleted=true&subjectPrefix=:*:&offset={offset}&limit=1000")).await;
        }
        let settings = async |subject: usize| {
            self.get(&format!("/config/s{subject}")).await;
            self.get(&format!("/mode/s{subject}")).await;
        };
        stream::iter(0..SUBJECTS).for_each_concurrent(LANES, settings).await;
        started.elapsed()
    }
}

/// How many MiB the operator's peak memory grows by with its first backup.
async fn operator_growth(url: &str) -> u64 {
    let (server, store) = (ApiServer::start("backup").await, S3::start("backup-store").await.expect("rclone"));
    chart::install(&server).await;
    let operator = chart::start_operator(&server).await;
    let metadata = json!({"name": "store", "labels": {"schemaregistrar.dev/credentials": "true"}});
    let keys = std::collections::BTreeMap::from(s3::KEYS);
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": keys});
    server.kubectl(&["apply", "-f-"], &secret.to_string()).await.ok();
    let peak_once = async |backup: Value, condition: &str| {
        let spec = json!({"urls": [url], "limits": {"timeoutSeconds": 120}, "backup": backup});
        let registry = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec});
        server.kubectl(&["apply", "-f-"], &registry.to_string()).await.ok();
        let wait = ["wait", &format!("--for=condition={condition}"), "--timeout=10s", "rregistry/default"];
        harness::until(condition, TIMEOUT, async || {
            (server.kubectl(&wait, "").await.code == 0).then_some(()).ok_or("not yet")
        })
        .await;
        operator.peak_memory()
    };
    let before = peak_once(Value::Null, "Ready").await;
    let backup = json!({"url": "s3://backups/bench", "endpoint": store.endpoint(), "secretRef": {"name": "store"}});
    (peak_once(backup, "BackedUp").await - before) >> 20
}

fn row(name: &str, (time, memory): (Duration, u64), bare: Duration) {
    println!("| {name} | {time:.1?} | {bare:.1?} | {:.2} | {memory} MiB |", time.div_duration_f64(bare));
}

#[tokio::main]
async fn main() {
    let [source, target] = ["REGISTRY_URL", "RESTORE_URL"].map(|name| {
        let url = std::env::var(name).expect("REGISTRY_URL and RESTORE_URL name two empty registries");
        Bare { client: harness::http(), url }
    });
    for registry in [&source, &target] {
        assert_eq!(registry.get("/subjects?deleted=true").await, b"[]", "{} is not empty", registry.url);
    }
    let (workspace, imported) = (Workspace::new(), source.import().await);
    // The first read warms the registry up.
    source.read().await;
    let (mut backups, mut reads) = (Vec::new(), Vec::new());
    for round in 0..READ_ROUNDS {
        backups.push(run(&workspace, &format!("backup --to {round}.jsonl.gz"), &source.url).await);
        reads.push(source.read().await);
    }
    backups.sort();
    reads.sort();

    println!("| {} versions | Time | Bare loop | Ratio | Peak memory |\n|---|---|---|---|---|", SUBJECTS * VERSIONS);
    row("backup", backups[READ_ROUNDS / 2], reads[READ_ROUNDS / 2]);
    row("restore", run(&workspace, "restore 0.jsonl.gz --apply", &target.url).await, imported);
    println!("A backup adds {} MiB to the operator's peak memory.", operator_growth(&source.url).await);
}
