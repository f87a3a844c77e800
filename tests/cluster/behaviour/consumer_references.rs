//! Consumers whose schemas reference a shared type.

use serde_json::{Value, json};
use test_support::harness::workspace::record;

use super::consumers::{order, until_consumer};
use crate::fixture::stage::Stage;

const USES_MONEY: &str = "total:Money";

fn money_reference(follow: &str) -> Value {
    json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": follow}])
}

fn invoicing(stage: &Stage<'_>, references: Value) -> Value {
    stage.consumer("invoicing", json!({"schema": order(USES_MONEY), "references": references, "enforcement": "Block"}))
}

/// Registers `money` and `orders`, which follows it, and adds the consumer `invoicing` of both.
async fn register_with_consumer(stage: &Stage<'_>, follow: &str) {
    stage.register("money", &record("Money", "cents:long=0"), 1).await;
    stage.apply_schema("orders", &order(USES_MONEY), json!({"references": money_reference("Always")})).await;
    stage.until_version("orders", 1).await;
    stage.apply(&invoicing(stage, money_reference(follow))).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
}

#[tokio::test]
async fn consumer_keeps_the_referenced_version_that_it_was_built_with_even_if_it_is_recreated() {
    let stage = Stage::new("consumer-reference").await;
    register_with_consumer(&stage, "OnOwnChange").await;
    stage.register("money", &record("Money", "units:long=0"), 2).await;
    let held = stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    assert!(held.message().contains(r#"field "total.cents""#), "{held}");

    // The second consumer keeps the change held, however long the first one is away.
    let mut recreated = invoicing(&stage, money_reference("OnOwnChange"));
    recreated["metadata"]["name"] = "recreated".into();
    stage.apply(&recreated).await;
    let consumer = stage.until_consumer_is("recreated", "True", "Readable").await;
    assert_eq!(consumer.object["status"]["references"][0]["version"], 1, "{consumer}");
    assert!(consumer.advice("ReferenceBehind").is_some_and(|advice| !advice.contains("follow")), "{consumer}");
    stage.delete("SchemaConsumer", "invoicing").await;

    let release = format!("subject: {:?} and version: 2", stage.subject("money"));
    until_consumer(&stage, "recreated", "holding", |own| own.text("/status/waitingChange/message").contains(&release))
        .await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);

    // Follow the advice.
    recreated["spec"]["references"] = json!([{"name": "Money", "subject": stage.subject("money"), "version": 2}]);
    stage.apply(&recreated).await;
    stage.until_version("orders", 2).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn edited_consumer_moves_to_the_shared_type_of_its_subject_even_if_the_edit_had_to_wait() {
    let stage = Stage::new("consumer-edited").await;
    register_with_consumer(&stage, "OnOwnChange").await;
    let mut edited = invoicing(&stage, money_reference("OnOwnChange"));
    edited["spec"]["schema"] = order(&format!("{USES_MONEY} note:int=0")).into();
    let mut waiting = edited.clone();
    waiting["spec"]["oldestVersion"] = 7.into();
    stage.apply(&waiting).await;
    stage.until_consumer_is("invoicing", "False", "VersionMissing").await;
    stage.register("money", &record("Money", "cents:long=0 units:long=0"), 2).await;
    stage.until_version("orders", 2).await;

    stage.apply(&edited).await;

    let consumer = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_eq!(consumer.object["status"]["references"][0]["version"], 2, "{consumer}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_that_follows_a_shared_type_is_told_that_the_type_is_not_protected() {
    let stage = Stage::new("consumer-follows").await;
    register_with_consumer(&stage, "Always").await;
    let consumer = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert!(consumer.advice("ReferenceNotProtected").is_some_and(|advice| advice.ends_with("remove follow")));

    stage.register("money", &record("Money", "units:long=0"), 2).await;

    stage.until_version("orders", 2).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_subject_that_a_blocking_consumer_references_is_not_deleted() {
    let stage = Stage::new("consumer-referenced").await;
    stage.apply_schema("money", &record("Money", "referenced:long=0"), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("money", 1).await;
    let inline = json!({"type": "record", "name": "Order", "fields": [
        {"name": "total", "type": record("Money", "referenced:long=0").parse::<Value>().unwrap()},
    ]});
    stage.register("orders", &inline.to_string(), 1).await;
    let references = json!([{"name": "Money", "subject": stage.subject("money"), "version": 1}]);
    let spec = json!({"schema": order("total:Money"), "references": references, "enforcement": "Block"});
    stage.apply(&stage.consumer("invoicing", spec)).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.vet().await;

    let blocked = stage.try_delete("Schema", "money").await.expect("the Schema stays");

    assert!(blocked.message().contains("/invoicing"), "{blocked}");
    stage.delete("SchemaConsumer", "invoicing").await;
    stage.until_gone("Schema", "money").await;
    stage.end_without_vetting().await;
}
