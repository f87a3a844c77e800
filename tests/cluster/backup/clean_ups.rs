//! Ids that are gone and will not be issued again stop only their own Schemas.

use std::collections::BTreeMap;

use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::workspace::Workspace;
use test_support::harness::{S3, TIMEOUT, s3};

use super::guided::*;
use super::operator::{backed_up, spec, until_backup_has};
use super::support::*;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::{World, shared};

async fn purge(stage: &Stage<'_>, names: &[&str]) {
    for name in names {
        hard_delete(&stage.registry, &stage.subject(name), 1).await;
    }
}

#[rstest::rstest]
#[tokio::test]
async fn purging_the_newest_subjects_stalls_only_their_schemas(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let fake = Fake::start(flavour).await;
    let stage = Stage::bare(shared().await, &format!("purge-{flavour:?}").to_lowercase(), &fake.url()).await;
    stage.connect(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK})).await;
    register_all(&stage, &["a", "key", "value"]).await;

    purge(&stage, &["key", "value"]).await;

    stage.apply(&stage.schema("b", &text("b"))).await;
    assert_eq!(stage.until_decided("Schema", "b").await.object["status"]["id"], 4);
    for name in ["key", "value"] {
        stage.until_schema_is(name, "False", "VersionMissing").await;
    }
    assert!(stage.record.all().iter().all(|found| found.name() != "default" || found.state("Ready") != "False"));
    stage.kubectl("delete rschema key value").await;
    until_intact(&stage).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn purged_id_becomes_a_loss_once_the_counter_has_fallen() {
    let (stage, fake) = Stage::with_fake("purge-compacted", Flavour::Confluent).await;
    register_all(&stage, &["a", "trial"]).await;
    purge(&stage, &["trial"]).await;
    until_ids_are_missing(&stage, "no longer has id 2 (Schema purge-compacted/trial)").await;
    let metric = r#"schema_registrar_missing_ids{namespace="purge-compacted",name="default"} 1"#;
    assert!(stage.world.metrics().await.contains(metric));

    fake.compact();

    expect_stopped(&stage, "b").await;
    give_up(&stage, &*until_lost(&stage, "has lost id 2").await).await;
    assert_eq!(stage.until_version("b", 1).await.object["status"]["id"], 2);
    let is_exempt = |found: &Snapshot| ids_message(found).contains("names id 2, which the registry has");
    stage.until("SchemaRegistry", "default", "warning of its annotation", TIMEOUT, is_exempt).await;
    stage.delete("Schema", "trial").await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/deleted-ids-").await;
    until_intact(&stage).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn id_that_karapace_served_after_its_purge_is_not_issued_again() {
    let Some(store) = S3::start("s3-unlisted").await else { return };
    let fake = Fake::start(Flavour::Karapace).await;
    fake.deploy(Deployment::of_release([6, 2, 4]));
    let stage = Stage::bare(shared().await, "purge-unlisted", &fake.url()).await;
    add(&stage.registry, "kept", "Kept", "id:int").await;
    add(&stage.registry, "victim", "Victim", "id:int").await;
    stage.apply_secret("store", json!(BTreeMap::from(s3::KEYS))).await;
    stage.connect(spec(&store, 1)).await;
    until_backup_has(&stage, 2, 2).await;
    hard_delete(&stage.registry, "victim", 1).await;
    // The edit causes a backup.
    stage.connect(spec(&store, 2)).await;
    let is_named = |found: &Snapshot| ids_message(found).contains("id 2, taken as deleted on purpose");
    assert!(stage.until("SchemaRegistry", "default", "naming the id", TIMEOUT, is_named).await.is("IdsIntact"));

    fake.compact();

    expect_stopped(&stage, "next").await;
    let restore = advised(&*until_lost(&stage, "has lost id 2").await);
    Workspace::new().expect(&restore.replacen("restore", "verify", 1), 1, "has forgotten the deleted id 2").await;
    Workspace::new().expect(&format!("{restore} --apply"), 0, "left out id 2").await;
    assert_eq!(stage.until_version("next", 1).await.object["status"]["id"], 1003);
    until_intact(&stage).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn ids_that_retention_took_are_reported_and_restored() {
    let Some(store) = S3::start("s3-retention").await else { return };
    let (stage, fake) = backed_up(shared().await, "partial-loss", &store, 1).await;
    add(&stage.registry, "old", "Old", "id:int").await;
    add(&stage.registry, "older", "Older", "id:int").await;
    register_all(&stage, &["a"]).await;
    until_backup_has(&stage, 3, 3).await;
    let mut left = fake.backup();
    left.subjects.retain(|subject, _| !subject.starts_with("old"));

    fake.restore(left);

    register_all(&stage, &["b"]).await;
    until_backup_has(&stage, 2, 4).await;
    let missing = until_ids_are_missing(&stage, "no longer has ids 1-2").await;
    stage.until_event("SchemaRegistry", "default", "Warning IdsMissing").await;
    restore_as_advised(&Workspace::new(), &missing).await;
    until_intact(&stage).await;
    assert_eq!(stage.registry.version("older", 1).await.unwrap()["id"], 2);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn own_hard_delete_is_recorded_and_asks_nobody() {
    let Some(store) = S3::start("s3-hard-delete").await else { return };
    let (stage, fake) = backed_up(shared().await, "purge-own", &store, 1).await;
    stage.apply_schema("trial", &text("trial"), json!({"deletionPolicy": "HardDelete"})).await;
    until_backup_has(&stage, 1, 1).await;

    stage.delete("Schema", "trial").await;

    until_backup_has(&stage, 0, 0).await;
    // The backup that recorded the deletion is pruned, and the one that holds the id is not.
    register_all(&stage, &["a", "b"]).await;
    until_backup_has(&stage, 2, 3).await;
    assert!(stage.record.all().iter().all(|found| found.state("IdsIntact") != "False"));
    let verify = format!("verify s3://backups/prod --endpoint {} {}", store.endpoint(), flags(&fake.url()));
    Workspace::new().expect(&verify, 0, "Every id").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn own_hard_delete_is_known_after_a_restart() {
    let Some(store) = S3::start("s3-purge-restart").await else { return };
    let world = World::lease("purge-restart").await;
    let (stage, fake) = backed_up(&world, "purge-restart", &store, 30).await;
    stage.apply_schema("trial", &text("trial"), json!({"deletionPolicy": "HardDelete"})).await;
    stage.until_version("trial", 1).await;
    register_all(&stage, &["a"]).await;
    until_backup_has(&stage, 2, 2).await;
    fake.fail("DELETE /subjects/{}", 1, Fault::NeverAnswer);
    stage.start_deleting("Schema", "trial").await;
    fake.until_count("DELETE /subjects/{}", 1).await;

    world.kill_operator().await;
    purge(&stage, &["trial"]).await;
    world.start_operator_again().await;

    stage.until_gone("Schema", "trial").await;
    let registry = until_backup_has(&stage, 1, 2).await;
    assert_ne!(registry.state("IdsIntact"), "False", "{registry}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn disposable_registry_is_filled_again_after_a_wipe() {
    let fields = json!({"disposable": true, "driftCheckSeconds": SHORTEST_DRIFT_CHECK});
    let (stage, fake, _) = connected(shared().await, "disposable", fields).await;
    let empty = fake.backup();
    register_all(&stage, &["a", "b"]).await;

    fake.restore(empty);

    fake.until_count(REGISTER, 4).await;
    register_all(&stage, &["a", "b", "c"]).await;
    assert!(stage.record.all().iter().all(|found| found.reason() != "RegistryIdentityChanged"));
    assert!(stage.until_registry_is("default", "True", "Connected").await.condition("IdsIntact").is_none());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn annotation_that_is_not_a_list_of_ids_is_reported() {
    let (stage, _fake) = Stage::with_fake("bad-deleted-ids", Flavour::Confluent).await;
    register_all(&stage, &["trial", "a"]).await;
    purge(&stage, &["trial"]).await;

    stage.kubectl("annotate rregistry default schemaregistrar.dev/deleted-ids=true").await;

    until_ids_are_missing(&stage, r#"deleted-ids is ignored: "true" is not an id or a range of ids"#).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn id_that_redpanda_forbids_is_unreadable_and_not_missing() {
    let Some(store) = S3::start("s3-forbidden-id").await else { return };
    let fake = Fake::start(Flavour::Redpanda).await;
    let stage = Stage::bare(shared().await, "forbidden-id", &fake.url()).await;
    add(&stage.registry, "secret", "Secret", "id:int").await;
    stage.apply_secret("store", json!(BTreeMap::from(s3::KEYS))).await;
    stage.connect(spec(&store, 1)).await;
    until_backup_has(&stage, 1, 1).await;

    for route in ["GET /subjects/{}/versions/{}", "GET /schemas/ids/{}"] {
        fake.fail(route, usize::MAX, Fault::Reply(Answer::error(403, 403, "Forbidden (missing required ACLs)")));
    }
    fake.hide(&["secret"]);
    stage.connect(spec(&store, 2)).await;

    let names_the_id = |found: &Snapshot| ids_message(found).contains("deleted-ids=1") || found.is("Stalled");
    let registry = stage.until("SchemaRegistry", "default", "naming the id", TIMEOUT, names_the_id).await;
    assert!(ids_message(&registry).contains("does not let this account read id 1"), "{registry}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn blocked_hard_delete_does_not_excuse_a_rollback() {
    let Some(store) = S3::start("s3-blocked-purge").await else { return };
    let (stage, fake) = backed_up(shared().await, "blocked-purge", &store, 30).await;
    register_all(&stage, &["a"]).await;
    let earlier = fake.backup();
    stage.apply_schema("trial", &text("trial"), json!({"deletionPolicy": "HardDelete"})).await;
    until_backup_has(&stage, 2, 2).await;
    stage.kubectl("annotate rschema trial schemaregistrar.dev/paused=true").await;
    stage.start_deleting("Schema", "trial").await;
    stage.until("Schema", "trial", "blocked", TIMEOUT, |found| found.is("Stalled")).await;

    fake.restore(earlier);

    expect_stopped(&stage, "b").await;
    stage.patch("Schema", "trial", json!({"spec": {"deletionPolicy": "Retain"}})).await;
    stage.until_gone("Schema", "trial").await;
    stage.end_without_vetting().await;
}
