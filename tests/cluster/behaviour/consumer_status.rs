//! The status of a SchemaConsumer.

use serde_json::json;

use super::consumers::{ORIGINAL, READS_USER_ID, RENAMED, order, reading, until_consumer};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};

#[tokio::test]
async fn readable_consumer_is_ready_and_gets_advice_on_fields_that_are_not_written() {
    let stage = Stage::new("reader-ready").await;
    // The consumer comes first, as it may in any apply.
    stage.apply(&reading(&stage, "invoicing", r#"id:string coupon:string="""#, "Block")).await;
    stage.until_consumer_is("invoicing", "False", "SubjectMissing").await;
    stage.register("orders", &order(ORIGINAL), 1).await;

    stage.kubectl("wait --for=condition=Ready rconsumer/invoicing --timeout=150s").await;

    let ready = stage.until_consumer_is("invoicing", "True", "Readable").await;
    let advice = ready.advice("FieldNotWritten").unwrap_or_default();
    assert!(advice.contains(r#"field "coupon""#) && advice.contains("producer is about to add it"), "{ready}");
    assert!(ready.object["metadata"]["finalizers"].is_null());
    let row = stage.kubectl("get rconsumer --no-headers").await;
    let cells: Vec<_> = row.split_whitespace().take(6).collect();
    assert_eq!(cells, ["invoicing", "True", &stage.subject("orders"), "1", "Block", "Readable"]);
    assert_eq!(stage.writes().await, 1, "only the Schema writes");
    stage.end().await;
}

#[rstest::rstest]
#[tokio::test]
async fn another_clients_version_makes_a_consumer_unreadable(#[values("owned", "unowned")] subject: &str) {
    let stage = Stage::new(&format!("reader-{subject}")).await;
    stage.watch_for_drift().await;
    if subject == "owned" {
        stage.register("orders", &order(ORIGINAL), 1).await;
    } else {
        stage.registry.register(&stage.subject("orders"), "AVRO", &order(ORIGINAL)).await.ok();
    }
    stage.apply(&reading(&stage, "invoicing", "id:string", "Block")).await;
    let ready = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_eq!(ready.advice("SubjectNotManaged").is_some(), subject == "unowned", "{ready}");

    stage.registry.register(&stage.subject("orders"), "AVRO", &order(READS_USER_ID)).await.ok();

    let broken = until_consumer(&stage, "invoicing", "Stalled", |it| it.is("Stalled")).await;
    let problem = &broken.object["status"]["problems"][0];
    assert_eq!((broken.reason(), &problem["version"], &problem["field"]), ("Unreadable", &json!(2), &json!("id")));
    assert!(["version 2", "\"id\"", "default"].iter().all(|it| broken.message().contains(it)), "{broken}");
    stage.until_event("SchemaConsumer", "invoicing", "Warning Unreadable").await;

    // Apply the fix that the message suggests.
    stage.apply(&reading(&stage, "invoicing", r#"id:string="""#, "Block")).await;

    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.end().await;
}

#[tokio::test]
async fn the_level_or_oldest_version_selects_the_checked_versions() {
    let stage = Stage::new("reader-versions").await;
    stage.register("orders", &order("id:string"), 1).await;
    stage.register("orders", &order(ORIGINAL), 2).await;
    stage.apply(&reading(&stage, "invoicing", "user_id:string", "Warn")).await;
    let checks = async |versions: &str, reason: &str| {
        until_consumer(&stage, "invoicing", versions, |it| {
            it.text("/status/checkedVersions") == versions && it.reason() == reason
        })
        .await
    };
    checks("2", "Readable").await;

    stage.apply(&stage.config("orders", "BACKWARD_TRANSITIVE")).await;

    assert!(checks("1, 2", "Unreadable").await.message().contains("oldestVersion"));

    stage.patch("SchemaConsumer", "invoicing", json!({"spec": {"oldestVersion": 2}})).await;

    checks("2", "Readable").await;
    stage.end().await;
}

#[tokio::test]
async fn invalid_consumer_reports_the_reason_and_holds_nothing_if_it_only_warns() {
    let stage = Stage::new("reader-invalid").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    let (text, proto) = (order(READS_USER_ID), "syntax = \"proto3\"; message Order { string user_id = 2; }");
    let cases = [
        ("syntax", json!({"schema": "{\"type\": \"record\""}), "InvalidSchema", "line 1"),
        ("undefined", json!({"schema": order("user_id:Missing")}), "InvalidSchema", "add it to spec.references"),
        ("mislabelled", json!({"schema": proto}), "InvalidSchema", "PROTOBUF"),
        ("format", json!({"schemaType": "PROTOBUF", "schema": proto}), "SchemaTypeMismatch", "latest version is AVRO"),
        ("version", json!({"version": 7}), "VersionMissing", "spec.version is 7"),
        ("oldest", json!({"schema": text, "oldestVersion": 7}), "VersionMissing", "spec.oldestVersion is 7"),
        ("subject", json!({"schema": text, "subject": stage.subject("typo")}), "SubjectMissing", "no subject"),
        (
            "file",
            json!({"schemaFrom": {"configMapKeyRef": {"name": "none", "key": "a"}}}),
            "ConfigMapNotFound",
            "\"none\"",
        ),
    ];
    for (name, fields, reason, part) in cases {
        stage.apply(&with_spec(stage.consumer(name, fields), json!({"enforcement": "Warn"}))).await;
        let consumer = until_consumer(&stage, name, "checked", |it: &Snapshot| !it.reason().is_empty()).await;
        assert!(consumer.reason() == reason && consumer.message().contains(part), "{consumer}");
    }

    let orders = stage.register("orders", &order(RENAMED), 2).await;

    assert_eq!(orders.object["status"]["consumers"], json!({"count": 7}));
    assert!(orders.advice("ConsumerNotChecked").is_some(), "{orders}");
    stage.end().await;
}

#[tokio::test]
async fn a_consumer_that_is_already_unreadable_blocks_only_new_breaks() {
    let stage = Stage::new("reader-broken").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&reading(&stage, "invoicing", &format!("missing:int {READS_USER_ID}"), "Block")).await;
    stage.until_consumer_is("invoicing", "False", "Unreadable").await;

    stage.register("orders", &order(&format!("{ORIGINAL} total:int=0")), 2).await;

    let held = super::consumers::hold_rename(&stage).await;
    assert!(held.message().contains("user_id") && !held.message().contains("missing"), "{held}");
    stage.end().await;
}
