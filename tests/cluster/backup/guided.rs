//! A user who does what the status of the registry resource says.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, record};

use super::support::flags;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

pub const REGISTER: &str = "POST /subjects/{}/versions";

/// A connected stage with a fake Confluent of its own, and a workspace for `restore --cluster`.
pub async fn connected<'a>(world: &'a World, namespace: &str, fields: Value) -> (Stage<'a>, Fake, Workspace) {
    let (fake, workspace) = (Fake::start(Flavour::Confluent).await, Workspace::new());
    fake.set_cluster_id(namespace);
    workspace.use_cluster(world.server.admin());
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.connect_and_wait(fields).await;
    (stage, fake, workspace)
}

/// A schema that no other name has.
pub fn text(name: &str) -> String {
    record(&name.to_uppercase(), "id:int")
}

/// Registers a Schema for each name, so that they get ascending ids.
pub async fn register_all(stage: &Stage<'_>, names: &[&str]) {
    for name in names {
        stage.register(name, &text(name), 1).await;
    }
}

pub fn ids_message(registry: &Snapshot) -> &str {
    registry.condition("IdsIntact").and_then(|condition| condition["message"].as_str()).unwrap_or_default()
}

/// Waits until the registry resource reports a loss with this in its message.
pub async fn until_lost(stage: &Stage<'_>, part: &str) -> Arc<Snapshot> {
    let is_lost = |found: &Snapshot| found.reason() == "RegistryIdentityChanged" && found.message().contains(part);
    stage.until("SchemaRegistry", "default", &format!("lost, with {part:?}"), TIMEOUT, is_lost).await
}

/// Waits until the registry resource is Ready, and reports missing ids with this in its message.
pub async fn until_ids_are_missing(stage: &Stage<'_>, part: &str) -> Arc<Snapshot> {
    let are_missing = |found: &Snapshot| {
        found.is("Ready") && found.state("IdsIntact") == "False" && ids_message(found).contains(part)
    };
    stage.until("SchemaRegistry", "default", &format!("missing ids, with {part:?}"), TIMEOUT, are_missing).await
}

pub async fn until_intact(stage: &Stage<'_>) -> Arc<Snapshot> {
    stage
        .until("SchemaRegistry", "default", "intact", TIMEOUT, |found| found.is("Ready") && found.is("IdsIntact"))
        .await
}

/// Applies a new Schema, and asserts that a loss stops it.
pub async fn expect_stopped(stage: &Stage<'_>, name: &str) {
    stage.apply(&stage.schema(name, &text(name))).await;
    let decided = stage.until_decided("Schema", name).await;
    assert_eq!(decided.reason(), "RegistryIdentityChanged", "{decided}");
}

/// The arguments of each command of a program in the message about ids.
fn commands(registry: &Snapshot, program: &str) -> Vec<String> {
    let message = format!("{}; {}", registry.message(), ids_message(registry));
    let start = format!("run: {program} ");
    let commands = message.split("; ").filter_map(|clause| Some(clause.split_once(&start)?.1.to_owned()));
    let commands: Vec<_> = commands.collect();
    assert!(!commands.is_empty(), "no command of {program} in {registry}");
    commands
}

/// The arguments of the first restore command.
pub fn advised(registry: &Snapshot) -> String {
    commands(registry, "schema-registrar").remove(0)
}

/// Carries out each restore command.
pub async fn restore_as_advised(workspace: &Workspace, registry: &Snapshot) {
    for line in commands(registry, "schema-registrar") {
        workspace.expect(&format!("{line} --apply"), 0, "Restored").await;
    }
}

/// Runs the command that gives the ids up.
pub async fn give_up(stage: &Stage<'_>, registry: &Snapshot) {
    stage.kubectl(&commands(registry, "kubectl").remove(0)).await;
}

/// Accepts the loss, as `explain` says.
pub async fn accept(stage: &Stage<'_>, registry: &Snapshot) {
    let (_, explain) = registry.message().split_once("see: schema-registrar ").expect("a pointer to explain");
    let annotation = "schemaregistrar.dev/accept-identity";
    let advice = Workspace::new().expect(explain, 0, annotation).await;
    assert!(advice.contains("--field-manager=flux-client-side-apply"), "{advice}");
    stage.kubectl(&format!("annotate --overwrite rregistry default {annotation}=1767000001")).await;
}

#[tokio::test]
async fn id_of_an_earlier_version_is_reported_and_restored() {
    let world = World::lease("restore-earlier").await;
    let (stage, fake, workspace) = connected(&world, "restore-earlier", json!({"driftCheckSeconds": 5})).await;
    let subject = stage.subject("orders");
    for fields in ["id:int", "id:int a:int=0"] {
        stage.registry.register(&subject, "AVRO", &record("Order", fields)).await.ok();
    }
    stage.apply_schema("orders", &record("Order", "id:int"), json!({"readyWhen": "Registered"})).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;
    stage.register("other", &text("other"), 1).await;

    for query in ["", "?permanent=true"] {
        fake.behind("DELETE", &format!("/subjects/{subject}{query}"), Value::Null);
    }

    stage.until_message("Schema", "orders", "its id may be lost").await;
    stage.until("SchemaRegistry", "default", "missing ids", TIMEOUT, |it| it.state("IdsIntact") == "False").await;
    workspace.expect(&format!("restore --cluster --apply {}", flags(&fake.url())), 0, "Restored 1 version").await;
    assert_eq!(stage.until_version("orders", 1).await.object["status"]["id"], 1);
    stage.end_without_vetting().await;
}
