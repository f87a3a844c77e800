//! A loss stays recorded until its ids are back, and no status forgets an id that is missing.

use serde_json::{Value, json};
use test_support::fake::Fake;
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use super::guided::*;
use super::support::*;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::{World, shared};

fn revert() -> Value {
    json!({"driftPolicy": "Revert"})
}

/// Lets the operator compare the ids twice more, unless it registers something first.
async fn expect_still_stopped(stage: &Stage<'_>, fake: &Fake) {
    let (registered, reads) = (fake.count(REGISTER), fake.count("GET /schemas/ids/{}"));
    test_support::harness::until("more reads or a write", TIMEOUT, async || {
        let is_decided = fake.count("GET /schemas/ids/{}") >= reads + 6 || fake.count(REGISTER) > registered;
        is_decided.then_some(()).ok_or("neither")
    })
    .await;
    assert_eq!(fake.count(REGISTER), registered, "the operator has resumed");
    until_lost(stage, "").await;
}

#[tokio::test]
async fn loss_survives_a_restart_and_an_edit() {
    let world = World::lease("loss-restart").await;
    let (stage, fake, _) = connected(&world, "loss-restart", json!({})).await;
    let empty = fake.backup();
    register_all(&stage, &["users"]).await;
    let workspace = back_up(&fake.url()).await;
    workspace.use_cluster(world.server.admin());
    stage.apply_schema("orders", &text("orders"), revert()).await;
    stage.until_version("orders", 1).await;
    fake.restore(empty);
    expect_stopped(&stage, "keys").await;
    until_lost(&stage, "").await;
    workspace.expect(&restore(&fake.url(), "--apply"), 0, "Restored 1 version").await;

    world.kill_operator().await;
    world.start_operator_again().await;
    expect_still_stopped(&stage, &fake).await;
    stage.connect(json!({"driftCheckSeconds": 601})).await;
    expect_still_stopped(&stage, &fake).await;

    restore_as_advised(&workspace, &*until_lost(&stage, "has lost id 2 (Schema loss-restart/orders)").await).await;
    assert_eq!(stage.until_version("orders", 1).await.object["status"]["id"], 2);
    assert!(until_intact(&stage).await.condition("LossRecorded").is_none());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn loss_waits_for_the_id_of_a_schema_that_was_edited_meanwhile() {
    let (stage, fake, workspace) = connected(shared().await, "loss-edited", json!({})).await;
    let empty = fake.backup();
    stage.apply_schema("orders", &text("orders"), revert()).await;
    stage.until_version("orders", 1).await;
    register_all(&stage, &["users"]).await;
    fake.restore(empty);
    stage.apply_schema("orders", &record("ORDERS", "id:int note:int=0"), revert()).await;
    let line = format!("{} --apply", advised(&*until_lost(&stage, "").await));

    workspace.expect(&line, 1, "text back in its spec, run this again, and undo the edit before you resume").await;

    expect_still_stopped(&stage, &fake).await;
    stage.apply_schema("orders", &text("orders"), revert()).await;
    workspace.expect(&line, 0, "Restored 1 version").await;
    assert_eq!(stage.until_version("orders", 1).await.object["status"]["id"], 1);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deleting_the_schemas_does_not_end_a_loss() {
    let (stage, fake, _) = connected(shared().await, "loss-deleted", json!({})).await;
    let empty = fake.backup();
    register_all(&stage, &["users"]).await;
    fake.restore(empty);
    expect_stopped(&stage, "keys").await;
    until_lost(&stage, "has lost id 1").await;

    stage.delete("Schema", "users").await;

    give_up(&stage, &*until_lost(&stage, "no status or backup records these ids").await).await;
    stage.until_version("keys", 1).await;
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[tokio::test]
async fn schema_that_gets_a_new_id_keeps_the_missing_one(#[values("revert", "producer")] by: &str) {
    let (stage, fake, workspace) = connected(shared().await, &format!("new-id-{by}"), json!({})).await;
    let fields = if by == "revert" { revert() } else { json!({}) };
    stage.apply_schema("orders", &text("orders"), fields).await;
    stage.until_version("orders", 1).await;
    register_all(&stage, &["users"]).await;
    let mut left = fake.backup();
    left.subjects.remove(&stage.subject("orders"));
    fake.restore(left);
    if by == "producer" {
        stage.registry.register(&stage.subject("orders"), "AVRO", &text("orders")).await.ok();
    }

    stage.connect(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK})).await;

    let has_new_id = |found: &Snapshot| found.object["status"]["lastApplied"]["id"] == 3;
    let orders = stage.until("Schema", "orders", "at its new id", TIMEOUT, has_new_id).await;
    assert_eq!(orders.object["status"]["missingVersions"][0]["id"], 1, "{orders}");
    stage.until_event("Schema", "orders", "Warning IdsMissing: the registry has lost id 1").await;
    restore_as_advised(&workspace, &*until_ids_are_missing(&stage, "no longer has id 1").await).await;
    for id in [1, 3] {
        assert!(stage.registry.get(&format!("/schemas/ids/{id}")).await["schema"].as_str().unwrap().contains("ORDERS"));
    }
    until_intact(&stage).await;
    let is_cleared = |found: &Snapshot| found.object["status"]["missingVersions"].is_null();
    stage.until("Schema", "orders", "without missing versions", TIMEOUT, is_cleared).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn restore_from_the_cluster_ignores_the_statuses_from_before_an_accepted_loss() {
    let (stage, fake, workspace) = connected(shared().await, "loss-accepted", json!({})).await;
    let empty = fake.backup();
    register_all(&stage, &["old"]).await;
    fake.restore(empty.clone());
    expect_stopped(&stage, "new").await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/accept-identity=1").await;
    stage.until_version("new", 1).await;

    fake.restore(empty);

    let plan = workspace.report(&format!("restore --cluster {}", flags(&fake.url()))).await["plan"].take();
    let expected = json!([{"subject": stage.subject("new"), "version": 1, "id": 1}]);
    assert_eq!((&plan["imports"], &plan["conflicts"]), (&expected, &json!([])));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn declaring_the_registry_disposable_ends_its_loss() {
    let (stage, fake, _) = connected(shared().await, "loss-disposable", json!({})).await;
    let empty = fake.backup();
    register_all(&stage, &["old"]).await;
    fake.restore(empty);
    expect_stopped(&stage, "new").await;

    stage.connect(json!({"disposable": true})).await;

    register_all(&stage, &["old", "new"]).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn restore_from_the_cluster_names_the_id_of_another_clients_version() {
    let fields = json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK});
    let (stage, fake, workspace) = connected(shared().await, "loss-drifted", fields).await;
    let empty = fake.backup();
    register_all(&stage, &["orders"]).await;
    add(&stage.registry, &stage.subject("orders"), "ORDERS", "id:int note:int=0").await;
    stage.until_schema_is("orders", "False", "Drifted").await;

    fake.restore(empty);

    let line = advised(&*until_lost(&stage, "has lost ids 1-2").await);
    workspace.expect(&format!("{line} --apply"), 1, "(id 2) of Schema loss-drifted/orders: another client").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn restore_from_the_cluster_says_that_a_reverted_version_gets_another_guid() {
    let (stage, fake, workspace) = connected(shared().await, "loss-reverted", json!({})).await;
    let empty = fake.backup();
    for (text, version) in [(V1, 1), (WITH_COUPON, 2), (V1, 3)] {
        stage.register("orders", text, version).await;
    }

    fake.restore(empty);

    workspace.expect(&format!("restore --cluster {}", flags(&fake.url())), 3, "gets another GUID").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn restore_from_the_cluster_reports_a_damaged_record_of_the_loss() {
    let world = World::lease("loss-damaged").await;
    let (stage, fake, workspace) = connected(&world, "loss-damaged", json!({})).await;
    let empty = fake.backup();
    register_all(&stage, &["old"]).await;
    fake.restore(empty);
    expect_stopped(&stage, "new").await;
    until_lost(&stage, "").await;
    world.kill_operator().await;

    let damage = json!({"status": {"loss": {"highestIds": "damaged"}}});
    stage.kubectl(&format!("patch rregistry default --subresource=status --type=merge --patch={damage}")).await;

    let line = format!("restore --cluster {}", flags(&fake.url()));
    let ran = workspace.pipe(&line, "").await;
    assert!(ran.stdout.contains("loss-damaged/default has no readable record of the loss"), "{}", ran.stdout);
    world.start_operator_again().await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn ids_of_a_connection_that_is_down_are_still_protected() {
    let (stage, fake, _) = connected(shared().await, "loss-peer", json!({})).await;
    let (node, empty) = (fake.another_node().await, fake.backup());
    let peer = Stage::bare(stage.world, "loss-peer-down", &node.url()).await;
    peer.connect_and_wait(json!({})).await;
    stage.connect_and_wait(json!({"urls": [fake.url(), node.url()]})).await;
    register_all(&peer, &["theirs"]).await;

    node.stop();
    fake.restore(empty);

    expect_stopped(&stage, "new").await;
    tokio::join!(stage.end_without_vetting(), peer.end_without_vetting());
}
