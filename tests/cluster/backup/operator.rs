//! The operator backs a registry up to a real S3 server, and neither a failing store nor a wipe loses a backup.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{S3, TIMEOUT, s3, until};

use super::guided::advised;
use super::support::*;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::{World, shared};

pub fn spec(store: &S3, keep: u32) -> Value {
    json!({"backup": {"url": "s3://backups/prod", "endpoint": store.endpoint(), "secretRef": {"name": "store"}, "keep": keep}})
}

pub async fn backed_up<'a>(world: &'a World, namespace: &str, store: &S3, keep: u32) -> (Stage<'a>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.set_cluster_id(namespace);
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.apply_secret("store", json!(std::collections::BTreeMap::from(s3::KEYS))).await;
    stage.connect(spec(store, keep)).await;
    (stage, fake)
}

pub async fn until_backup_has(stage: &Stage<'_>, versions: i64, highest_id: i64) -> Arc<Snapshot> {
    let has = |registry: &Snapshot| {
        let backup = &registry.object["status"]["backup"];
        registry.is("BackedUp") && backup["versions"] == versions && backup["highestId"] == highest_id
    };
    stage.until("SchemaRegistry", "default", &format!("backed up with {versions} versions"), TIMEOUT, has).await
}

pub async fn until_failed(stage: &Stage<'_>, part: &str) -> Arc<Snapshot> {
    let has_failed = |registry: &Snapshot| {
        let message = registry.condition("BackedUp").and_then(|condition| condition["message"].as_str());
        registry.state("BackedUp") == "False" && message.is_some_and(|message| message.contains(part))
    };
    stage.until("SchemaRegistry", "default", &format!("failing with {part}"), TIMEOUT, has_failed).await
}

#[tokio::test]
async fn each_version_is_backed_up_and_a_wipe_is_undone_by_the_command_in_status() {
    let Some(store) = S3::start("s3-operator").await else { return };
    let (stage, fake) = backed_up(shared().await, "backup-wipe", &store, 1).await;
    let empty = fake.backup();
    stage.register("users", &record("User", "mail:string"), 1).await;
    stage.register("orders", &record("Order", "id:string"), 1).await;
    let newest = until_backup_has(&stage, 2, 2).await.text("/status/backup/object").to_owned();
    assert_eq!(
        store.objects("prod").iter().map(|name| format!("s3://backups/prod/{name}")).collect::<Vec<_>>(),
        [newest]
    );
    let (objects, before) = (store.objects("prod"), dump(&stage.registry).await);

    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    let lost = stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    // An edit opens a new connection, which backs up at once.
    stage.patch("SchemaRegistry", "default", json!({"spec": {"backup": {"intervalSeconds": 60}}})).await;
    until_failed(&stage, "no backup is taken").await;
    assert_eq!(store.objects("prod"), objects);
    stage.delete("Schema", "keys").await;
    Workspace::new().expect(&format!("{} --apply", advised(&lost)), 0, "Restored 2 versions").await;

    assert_same(&dump(&stage.registry).await, &before, "restored");
    stage.until_registry_is("default", "True", "Connected").await;
    until_backup_has(&stage, 3, 1002).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn pruning_keeps_foreign_objects_and_the_newest_backup_of_each_id() {
    let Some(store) = S3::start("s3-pruning").await else { return };
    let (stage, _fake) = backed_up(shared().await, "backup-pruning", &store, 1).await;
    add(&stage.registry, "foreign", "Foreign", "id:int").await;
    let manual =
        format!("backup --to s3://backups/prod --endpoint {} {}", store.endpoint(), flags(stage.registry.url()));
    Workspace::new().expect(&manual, 0, "Backed up").await;
    std::fs::write(store.path("prod/notes.txt"), "keep me").expect("the prefix exists");
    stage.register("a", &record("A", "id:int"), 1).await;
    let with_foreign = until_backup_has(&stage, 2, 2).await.text("/status/backup/object").to_owned();

    hard_delete(&stage.registry, "foreign", 1).await;
    stage.register("b", &record("B", "id:int"), 1).await;
    until_backup_has(&stage, 2, 3).await;
    stage.register("c", &record("C", "id:int"), 1).await;
    let newest = until_backup_has(&stage, 3, 4).await.text("/status/backup/object").to_owned();

    let all = store.objects("prod").into_iter().map(|name| format!("s3://backups/prod/{name}"));
    let (others, own): (Vec<_>, Vec<_>) =
        all.partition(|name| name.contains("-manual.") || name.ends_with("notes.txt"));
    assert_eq!((own, others.len()), (vec![with_foreign, newest], 2));
    stage.end().await;
}

#[tokio::test]
async fn failing_store_changes_only_the_backed_up_condition() {
    let Some(mut store) = S3::start("s3-outage").await else { return };
    let (stage, _fake) = backed_up(shared().await, "backup-outage", &store, 1).await;
    stage.register("a", &record("A", "id:int"), 1).await;
    let good = until_backup_has(&stage, 1, 1).await.object["status"]["backup"].clone();
    let objects = store.objects("prod");

    store.restart(&["--read-only"]).await;
    stage.register("b", &record("B", "id:int"), 1).await;
    until_failed(&stage, "cannot write s3://backups/prod/").await;
    store.stop();
    stage.register("c", &record("C", "id:int"), 1).await;
    let failing = until_failed(&stage, "cannot list s3://backups/prod: Connection refused").await;

    assert!(failing.is("Ready") && !failing.is("Stalled") && failing.object["status"]["backup"] == good, "{failing}");
    assert_eq!(store.objects("prod"), objects);
    stage.until_event("SchemaRegistry", "default", "Warning BackupFailed").await;
    store.restart(&[]).await;
    until_backup_has(&stage, 3, 3).await;
    assert!(!shared().await.log().contains(s3::KEYS[1].1));
    stage.patch("SchemaRegistry", "default", json!({"spec": {"backup": null}})).await;
    let plain = stage.until_registry_is("default", "True", "Connected").await;
    assert!(plain.condition("BackedUp").is_none() && plain.object["status"]["backup"].is_null(), "{plain}");
    stage.end().await;
}

#[tokio::test]
async fn unchanged_registry_causes_no_upload_and_no_status_write() {
    let Some(store) = S3::start("s3-unchanged").await else { return };
    let world = World::lease("backup-unchanged").await;
    let (stage, _fake) = backed_up(&world, "backup-unchanged", &store, 30).await;
    stage.register("a", &record("A", "id:int"), 1).await;
    let before = until_backup_has(&stage, 1, 1).await;
    let objects = store.objects("prod");
    let age = r#"backup_age_seconds{namespace="backup-unchanged""#;
    world.kill_operator().await;
    test_support::harness::until_next_second().await;

    world.start_operator_again().await;
    world.operator().await.ready(TIMEOUT).await;

    // Only a finished attempt makes the age lower than that of the object.
    let taken: k8s_openapi::jiff::Timestamp = before.text("/status/backup/time").parse().expect("a time");
    until("a backup after the restart", TIMEOUT, async || {
        let since_taken = k8s_openapi::jiff::Timestamp::now().duration_since(taken).as_secs() as f64;
        let operator = world.operator().await;
        let is_confirmed = operator.metrics().await.contains(age) && operator.metric(age).await < since_taken;
        is_confirmed.then_some(()).ok_or("none")
    })
    .await;
    let stored = stage.api("SchemaRegistry").get("default").await.expect("it exists").metadata.resource_version;
    assert_eq!((store.objects("prod"), stored), (objects, Some(before.resource_version().to_string())));
    stage.end().await;
}

#[tokio::test]
async fn tenant_needs_its_own_labelled_secret_and_its_own_registry() {
    let Some(store) = S3::start("s3-tenant").await else { return };
    let world = World::lease("backup-tenant").await;
    let (stage, fake) = backed_up(&world, "backup-tenant", &store, 30).await;
    until_backup_has(&stage, 0, 0).await;
    let edit =
        async |backup: Value| stage.patch("SchemaRegistry", "default", json!({"spec": {"backup": backup}})).await;

    stage.kubectl("label secret store schemaregistrar.dev/credentials-").await;
    edit(json!({"keep": 29})).await;
    until_failed(&stage, "lacks the label").await;
    stage.apply_secret("store", json!(std::collections::BTreeMap::from(s3::KEYS))).await;
    until_backup_has(&stage, 0, 0).await;

    let shared = stage.resource("ClusterSchemaRegistry", "backup-main", json!({"urls": [fake.url()], "access": []}));
    stage.apply_all(&[shared]).await;
    stage.kubectl("wait --for=condition=Ready --timeout=150s rcregistry/backup-main").await;
    edit(json!({"keep": 28})).await;
    until_failed(&stage, "a ClusterSchemaRegistry governs this registry").await;
    stage.kubectl("delete rcregistry backup-main").await;

    // If the guard failed, the operator's identity would be these static keys, so no cloud would be asked.
    world.restart_operator_with(&[], &s3::KEYS).await;
    edit(json!({"secretRef": null, "workloadIdentity": true})).await;
    until_failed(&stage, "only a ClusterSchemaRegistry may use the operator's identity").await;
    let mut own = spec(&store, 30);
    own["backup"] = json!({"url": "s3://backups/shared", "endpoint": store.endpoint(), "workloadIdentity": true});
    own["urls"] = json!([fake.url()]);
    stage.apply_all(&[stage.resource("ClusterSchemaRegistry", "backup-main", own)]).await;
    stage.kubectl("wait --for=condition=BackedUp --timeout=150s rcregistry/backup-main").await;
    assert_eq!(store.objects("shared").len(), 1);
    stage.kubectl("delete rcregistry backup-main").await;
    stage.end().await;
}
