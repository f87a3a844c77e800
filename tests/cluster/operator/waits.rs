//! A deployer never takes an old Ready for the verdict on a new input, and never waits for ever.

use std::time::Duration;

use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, until};

use super::config_maps;
use crate::behaviour::consumers::{ORIGINAL, READS_USER_ID, RENAMED, hold_rename, order, reading};
use crate::fixture::judge::engine;
use crate::fixture::orders::{LIST, V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::pods::pods_of;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::{BRIEF, NEVER};

#[tokio::test]
async fn new_text_in_a_config_map_is_progressing_before_its_rejection() {
    let (stage, _fake) = Stage::with_fake("wait-config-map", Flavour::Confluent).await;
    stage.apply_config_map("schemas", json!({"orders": V1})).await;
    stage.apply(&config_maps::schema(&stage, "orders")).await;
    stage.until_version("orders", 1).await;

    stage.apply_config_map("schemas", json!({"orders": WITH_CURRENCY})).await;

    stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(reasons(&stage, "orders"), ["InSync", "Progressing", "Incompatible"]);
    stage.end().await;
}

#[tokio::test]
async fn edit_of_another_key_leaves_a_schema_ready() {
    let (stage, _fake) = Stage::with_fake("wait-other-key", Flavour::Confluent).await;
    stage.apply_config_map("schemas", json!({"orders": V1})).await;
    stage.apply(&config_maps::schema(&stage, "orders")).await;
    let before = stage.until_version("orders", 1).await;

    stage.apply_config_map("schemas", json!({"orders": V1, "other": WITH_CURRENCY})).await;

    let is_newer = |now: &Snapshot| now.text("/status/configMapVersion") != before.text("/status/configMapVersion");
    stage.until("Schema", "orders", "on the new ConfigMap", TIMEOUT, is_newer).await;
    assert_eq!(reasons(&stage, "orders"), ["InSync"]);
    stage.end().await;
}

#[tokio::test]
async fn config_map_that_is_pruned_before_the_edit_is_not_reported() {
    let (stage, _fake) = Stage::with_fake("wait-pruned", Flavour::Confluent).await;
    stage.apply_config_map("schemas", json!({"orders": V1})).await;
    stage.apply(&config_maps::schema(&stage, "orders")).await;
    stage.until_version("orders", 1).await;
    stage.retime(&[("Schema", "orders")], |timings| timings.grace = NEVER).await;
    // A new Schema shows when the operator has noticed the deletion.
    stage.kubectl("delete configmap schemas").await;
    stage.apply(&config_maps::schema(&stage, "payments")).await;
    stage.until_schema_is("payments", "False", "ConfigMapNotFound").await;

    stage.set_timings(|timings| timings.grace = BRIEF);
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;

    stage.until_version("orders", 2).await;
    assert!(!reasons(&stage, "orders").contains(&"ConfigMapNotFound".to_owned()));
    stage.end().await;
}

/// The reasons that a Schema has had since it was first Ready, without repetitions.
fn reasons(stage: &Stage<'_>, name: &str) -> Vec<String> {
    let all = stage.record.all();
    let own = all.iter().filter(|snapshot| snapshot.kind == "Schema" && snapshot.name() == name);
    let mut reasons: Vec<_> =
        own.skip_while(|snapshot| !snapshot.is("Ready")).map(|snapshot| snapshot.reason().to_owned()).collect();
    reasons.dedup();
    reasons
}

#[tokio::test]
async fn follower_is_progressing_until_the_edit_of_its_shared_type_is_decided() {
    let (stage, fake) = Stage::with_fake("wait-follower", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.register("money", &record("Money", "cents:long tax:long"), 1).await;
    let references = json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": "Always"}]);
    let follower = json!({"compatibility": "FULL", "references": references});
    stage.apply_schema("orders", &record("Order", "total:Money"), follower).await;
    stage.until_version("orders", 1).await;

    for (fields, reason) in [("cents:string", "InSync"), ("cents:long", "Incompatible")] {
        let edit = async || {
            stage.apply(&stage.schema("money", &record("Money", fields))).await;
            stage.until_schema_is("orders", "False", "Progressing").await;
        };
        stage.as_one_apply(edit).await;

        stage.until_decided("Schema", "money").await;
        assert_eq!(stage.until_decided("Schema", "orders").await.reason(), reason);
    }
    stage.end().await;
}

#[tokio::test]
async fn stuck_rollout_is_stalled_until_an_old_pod_goes() {
    let (stage, _fake) = Stage::with_fake("wait-deadline", Flavour::Confluent).await;
    let invoicing =
        |fields, version| with_spec(reading(&stage, "invoicing", fields, "Block"), pods_of("invoicing", version, 0));
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.run_pod("old-1", "invoicing", "1").await;
    stage.run_pod("old-2", "invoicing", "1").await;
    stage.apply(&invoicing(READS_USER_ID, "1")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    hold_rename(&stage).await;
    stage.run_pod("new", "invoicing", "2").await;
    stage.apply(&invoicing(RENAMED, "2")).await;
    let waiting = stage.until_message("Schema", "orders", "pods old-1, old-2").await;
    let since = |snapshot: &Snapshot| Some(snapshot.condition("Reconciling")?["lastTransitionTime"].to_string());

    stage.retime(&[("Schema", "orders")], |timings| timings.wait_deadline = BRIEF).await;

    let overdue = stage.until("Schema", "orders", "stalled", TIMEOUT, |orders| orders.is("Stalled")).await;
    assert_eq!((overdue.reason(), overdue.message()), (waiting.reason(), waiting.message()));
    stage.until_event("Schema", "orders", "Warning WaitingForConsumers: ").await;
    let has_metric = async || {
        let line = r#"kind="Schema",reason="WaitingForConsumers",state="reconciling""#;
        stage.world.metrics().await.contains(line).then_some(()).ok_or("absent")
    };
    until("the state reconciling", TIMEOUT, has_metric).await;

    stage.delete_pod("old-1").await;

    stage.until_message("Schema", "orders", "pod old-2").await;
    let all = stage.record.all();
    let after_progress =
        all.iter().find(|snapshot| snapshot.kind == "Schema" && snapshot.message().contains("pod old-2"));
    assert!(since(after_progress.unwrap()) > since(&waiting), "the wait starts again");
    stage.retime(&[("Schema", "orders")], |timings| timings.wait_deadline = NEVER).await;
    stage.delete_pod("old-2").await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn changes_during_a_long_outage_are_stalled_and_then_applied() {
    let (stage, fake) = Stage::with_fake("wait-outage", Flavour::Confluent).await;
    stage.set_timings(|timings| timings.wait_deadline = Duration::ZERO);
    fake.stop();
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;

    let consumer = reading(&stage, "invoicing", "id:string", "Warn");
    stage.apply_all(&[stage.config("orders", "FULL"), stage.schema("orders", V1), consumer]).await;

    for (kind, name) in [("SubjectConfig", "orders"), ("Schema", "orders"), ("SchemaConsumer", "invoicing")] {
        let overdue = stage.until(kind, name, "stalled", TIMEOUT, |found| found.is("Stalled")).await;
        assert!(overdue.reason() == "RegistryUnavailable" && overdue.is("DeadlineExceeded"), "{overdue}");
    }
    fake.restart().await;
    stage.until_version("orders", 1).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.end().await;
}

#[tokio::test]
async fn deadline_of_a_shared_type_does_not_release_the_edit_of_its_user() {
    let (stage, _fake) = Stage::with_fake("wait-overdue-type", Flavour::Confluent).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.create_pod("failing", "invoicing", "1").await;
    stage.apply(&with_spec(reading(&stage, "invoicing", RENAMED, "Block"), pods_of("invoicing", "1", 0))).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.set_timings(|timings| timings.wait_deadline = Duration::ZERO);
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    stage.until("Schema", "orders", "overdue", TIMEOUT, |orders| orders.is("DeadlineExceeded")).await;

    let references = json!([{"name": "Order", "subject": stage.subject("orders"), "version": "latest"}]);
    stage.apply_schema("list", LIST, json!({"references": references})).await;

    assert_eq!(stage.until_decided("Schema", "list").await.reason(), "DependencyNotReady");
    stage.make_pod_ready("failing").await;
    assert_eq!(stage.until_version("list", 1).await.object["status"]["references"][0]["version"], 2);
    stage.end().await;
}
