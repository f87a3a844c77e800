//! Measures what the known ids cost: the operator with 10,000 Schemas and backups, and `verify` of a long series.
//!
//! Both use the emulated Confluent. `REGISTRAR_BINARY` measures another build.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::{StreamExt, stream};
use kube::Api;
use schema_registrar::api::Schema;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;
use test_support::harness::{self, ApiServer, Operator, S3, chart, s3};

#[path = "common/command.rs"]
mod command;

const SCHEMAS: usize = 10_000;
const BACKUPS: usize = 30;
const VERSIONS: usize = 20_000;
const VERSIONS_OF_A_SUBJECT: usize = 4;
const TIMEOUT: Duration = Duration::from_secs(900);

/// An Avro record of about 64 bytes for each field. Random names keep it from compressing unrealistically well.
fn text(number: usize, fields: usize) -> String {
    let mut random = fastrand::Rng::with_seed(number as u64);
    let mut name = || (0..12).map(|_| random.lowercase()).collect::<String>();
    let fields: Vec<_> =
        (0..fields).map(|_| json!({"name": name(), "type": ["null", "string"], "default": null})).collect();
    json!({"type": "record", "name": format!("R{number}"), "fields": fields}).to_string()
}

async fn apply(server: &ApiServer, object: Value) {
    server.kubectl(&["apply", "-f-"], &object.to_string()).await.ok();
}

async fn connect(server: &ApiServer, fake: &Fake, store: &S3) {
    let metadata = json!({"name": "store", "labels": {"schemaregistrar.dev/credentials": "true"}});
    apply(
        server,
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": BTreeMap::from(s3::KEYS)}),
    )
    .await;
    let backup = json!({"url": "s3://backups/bench", "endpoint": store.endpoint(), "secretRef": {"name": "store"}});
    let spec = json!({"urls": [fake.url()], "backup": backup});
    apply(server, json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec})).await;
}

async fn until_all_are_backed_up(server: &ApiServer, count: usize) {
    harness::until("a backup of every Schema", TIMEOUT, async || {
        tokio::time::sleep(Duration::from_secs(2)).await;
        let versions =
            server.kubectl(&["get", "rregistry/default", "-ojsonpath={.status.backup.versions}"], "").await.ok();
        if versions == count.to_string() { Ok(()) } else { Err(versions) }
    })
    .await;
}

async fn create(api: &Api<Schema>, number: usize) {
    let spec = json!({"schema": text(number, 64)});
    let spec = serde_json::from_value(spec).expect("a spec");
    api.create(&Default::default(), &Schema::new(&format!("s{number}"), spec)).await.expect("it is created");
}

async fn start(server: &ApiServer) -> Operator {
    chart::start_operator_with(server, &["--log=warn"], &[]).await
}

/// A large apply, and then a restart with one more Schema, which makes the operator read the prefix.
async fn measure_operator() {
    let (server, fake) = (ApiServer::start("ids").await, Fake::start(Flavour::Confluent).await);
    let store = S3::start("ids-store").await.expect("rclone");
    chart::install(&server).await;
    connect(&server, &fake, &store).await;
    let api = Api::namespaced(server.client().await, "default");
    stream::iter(0..SCHEMAS).for_each_concurrent(16, |number| create(&api, number)).await;

    let mut first = start(&server).await;
    until_all_are_backed_up(&server, SCHEMAS).await;
    // The number of backups during the apply depends on its duration, so their requests are left out.
    let routes = fake.routes();
    let is_of_a_write = |route: &&String| route.contains("/subjects/{}") || route.contains("/schemas/ids/");
    let requests = routes.iter().filter(is_of_a_write).count();
    let memory = first.peak_memory();
    first.sigterm(TIMEOUT).await;

    let second = start(&server).await;
    create(&api, SCHEMAS).await;
    until_all_are_backed_up(&server, SCHEMAS + 1).await;
    println!("| {SCHEMAS} Schemas with backups | |\n|---|---|");
    println!("| Peak memory in the apply | {} MiB |", memory >> 20);
    println!("| Peak memory after a restart | {} MiB |", second.peak_memory() >> 20);
    println!("| Requests for subjects and ids in the apply | {requests} |");
}

async fn measure_verify() {
    let (fake, workspace) = (Fake::start(Flavour::Confluent).await, Workspace::new());
    let add =
        |number: usize| fake.store_verbatim(&format!("s{}", number / VERSIONS_OF_A_SUBJECT), "AVRO", &text(number, 16));
    (0..VERSIONS).for_each(add);
    workspace.write("series/notes.txt", "");
    for round in 0..BACKUPS {
        add(VERSIONS + round);
        command::run(&workspace, "backup --to new.jsonl.gz", &fake.url()).await;
        let name = format!("series/20260101T0000{round:02}.000Z-{round}-manual.jsonl.gz");
        std::fs::rename(workspace.0.join("new.jsonl.gz"), workspace.0.join(&name)).expect("the backup exists");
        fake.clear_log();
    }
    let (time, memory) = command::run(&workspace, "verify series", &fake.url()).await;
    println!("| `verify --registry` of {BACKUPS} backups of {VERSIONS} versions | {memory} MiB, {time:.1?} |");
}

#[tokio::main]
async fn main() {
    measure_operator().await;
    measure_verify().await;
}
