//! A blocking consumer that cannot be evaluated counts as a reader of everything.

use std::sync::Arc;

use reqwest::Method;
use serde_json::{Value, json};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use super::consumers::{
    ORIGINAL, READS_USER_ID, RENAMED, hold_rename, offered, order, reading, register_with_consumer, until_consumer,
};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::BRIEF;

/// A blocking consumer `invoicing` with these fields in its spec.
fn invoicing(stage: &Stage<'_>, fields: Value) -> Value {
    with_spec(stage.consumer("invoicing", fields), json!({"enforcement": "Block", "contact": "#team-billing"}))
}

fn from_config_map() -> Value {
    json!({"schemaFrom": {"configMapKeyRef": {"name": "reader", "key": "order.avsc"}}})
}

fn with_money() -> Value {
    let references = json!([{"name": "Money", "schemaRef": {"name": "money"}}]);
    json!({"schema": order(&format!("{READS_USER_ID} total:Money")), "references": references})
}

/// Waits until the Schema reports a hold for this cause. A registered version fails the test without a timeout.
async fn until_held_for(stage: &Stage<'_>, cause: &str) -> Arc<Snapshot> {
    let part = format!("cannot be evaluated ({cause})");
    let is_decided = |orders: &Snapshot| orders.is("Ready") || orders.message().contains(&part);
    let orders = stage.until("Schema", "orders", &part, TIMEOUT, is_decided).await;
    assert_eq!(orders.reason(), "WaitingForConsumers", "{orders}");
    orders
}

#[rstest::rstest]
#[case::typo("typo", json!({"schema": order("buyerId:strng")}), "InvalidSchema")]
#[case::no_config_map("config-map", from_config_map(), "ConfigMapNotFound")]
#[case::no_referenced_schema("reference", with_money(), "ReferenceNotFound")]
#[case::future_version("version", json!({"version": 2}), "VersionMissing")]
#[case::another_format("format", json!({"schemaType": "JSON", "schema": "{}"}), "SchemaTypeMismatch")]
#[case::no_registry_resource(
    "registry",
    json!({"schema": order(RENAMED), "registryRef": {"name": "typo"}}),
    "RegistryNotFound"
)]
#[tokio::test]
async fn held_change_stays_held_until_a_faulty_edit_of_its_consumer_is_corrected(
    #[case] case: &str,
    #[case] faulty: Value,
    #[case] cause: &str,
) {
    let stage = Stage::new(&format!("unevaluated-{case}")).await;
    register_with_consumer(&stage, "Block").await;
    hold_rename(&stage).await;

    stage.apply(&invoicing(&stage, faulty)).await;

    let held = until_held_for(&stage, cause).await;
    let expected = format!(
        "consumer \"{}/invoicing\" (#team-billing) cannot be evaluated ({cause}), so it counts as a reader of \
         everything, and reads field \"user_id\", which this version no longer writes; keep the field, or ask its team \
         to correct that consumer",
        stage.namespace
    );
    assert_eq!(held.message(), expected);
    let is_holding = |consumer: &Snapshot| consumer.text("/status/waitingChange/message").contains(cause);
    let consumer = until_consumer(&stage, "invoicing", "holding", |own| own.reason() == cause && is_holding(own)).await;
    assert!(!consumer.message().contains("recreate"), "a consumer can be edited: {consumer}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);

    stage.apply(&reading(&stage, "invoicing", r#"buyerId:string="""#, "Block")).await;

    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[rstest::rstest]
#[case::config_map("config-map", from_config_map(), "ConfigMapNotFound")]
#[case::referenced_schema("reference", with_money(), "ReferenceNotFound")]
#[tokio::test]
async fn change_stays_held_while_an_input_of_its_consumer_arrives_late(
    #[case] case: &str,
    #[case] edited: Value,
    #[case] cause: &str,
) {
    let stage = Stage::new(&format!("late-{case}")).await;
    register_with_consumer(&stage, "Block").await;
    hold_rename(&stage).await;
    stage.apply(&invoicing(&stage, edited)).await;
    let waiting = until_held_for(&stage, cause).await;
    assert!(waiting.is("Reconciling"), "nobody has to act yet: {waiting}");

    stage.apply_config_map("reader", json!({"order.avsc": order(READS_USER_ID)})).await;
    stage.register("money", &record("Money", "late:long=0"), 1).await;

    stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn schema_is_stalled_once_its_consumer_has_given_up_waiting_for_an_input() {
    let stage = Stage::new("unevaluated-stalled").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply_together(&[invoicing(&stage, from_config_map()), stage.schema("orders", &order(RENAMED))]).await;
    assert!(until_held_for(&stage, "ConfigMapNotFound").await.is("Reconciling"));

    stage.retime(&[("SchemaConsumer", "invoicing")], |timings| timings.missing_timeout = BRIEF).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "WaitingForConsumers");
    stage.end().await;
}

#[tokio::test]
async fn consumer_of_a_deleted_version_still_holds_a_change() {
    let stage = Stage::new("unevaluated-deleted-version").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.register("orders", &order(&format!("{ORIGINAL} total:int=0")), 2).await;
    stage.apply(&invoicing(&stage, json!({"version": 1}))).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.vet().await;
    let first = format!("/subjects/{}/versions/1", stage.subject("orders"));
    stage.registry.send(Method::DELETE, &first, None).await.ok();

    stage.apply(&stage.schema("orders", &order(RENAMED))).await;

    until_held_for(&stage, "VersionMissing").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn invalid_consumer_permits_an_added_field_and_an_override_passes_it() {
    let stage = Stage::new("unevaluated-passed").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&invoicing(&stage, json!({"schema": "{"}))).await;
    stage.until_consumer_is("invoicing", "False", "InvalidSchema").await;

    let added = stage.register("orders", &order(&format!("{ORIGINAL} total:int=0")), 2).await;
    assert!(added.advice("ConsumerNotChecked").is_some_and(|advice| advice.contains("InvalidSchema")), "{added}");

    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    let held = until_held_for(&stage, "InvalidSchema").await;
    stage.apply_schema("orders", &order(RENAMED), offered(&held)).await;

    let orders = stage.until_version("orders", 3).await;
    assert_eq!(orders.text("/status/override/consumers/0"), format!("{}/invoicing", stage.namespace));
    stage.end().await;
}

#[tokio::test]
async fn invalid_consumer_holds_a_deletion() {
    let stage = Stage::new("unevaluated-deletion").await;
    stage.apply_schema("orders", &order("unevaluated:int"), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    stage.apply(&invoicing(&stage, json!({"schema": "{"}))).await;
    stage.until_consumer_is("invoicing", "False", "InvalidSchema").await;
    stage.vet().await;

    let blocked = stage.try_delete("Schema", "orders").await.expect("the Schema stays");

    assert!(blocked.message().contains("/invoicing\" (#team-billing)"), "{blocked}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.delete("SchemaConsumer", "invoicing").await;
    stage.until_gone("Schema", "orders").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_holds_a_change_until_its_finalizers_are_done() {
    let stage = Stage::new("unevaluated-terminating").await;
    stage.watch_for_drift().await;
    register_with_consumer(&stage, "Block").await;
    hold_rename(&stage).await;
    let finalizers = |names: Value| json!({"metadata": {"finalizers": names}});
    stage.patch("SchemaConsumer", "invoicing", finalizers(json!(["example.com/drain"]))).await;

    stage.start_deleting("SchemaConsumer", "invoicing").await;

    stage.pass_drift_checks().await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.patch("SchemaConsumer", "invoicing", finalizers(json!([]))).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}
