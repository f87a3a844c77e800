//! Status, events and logs name the cause, on real Apicurio.

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::behaviour::references::record;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

/// Apicurio gives its reason only for a write.
#[tokio::test]
async fn rejected_write_has_the_registrys_reason_and_is_not_repeated() {
    let stage = Stage::new("their-reason").await;
    stage.watch_for_drift().await;
    let text = |fields| format!(r#"syntax = "proto3"; message Order {{ string id = 1; {fields} }}"#);
    stage.apply_schema("orders", &text("string note = 2;"), json!({"schemaType": "PROTOBUF"})).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", &text(""), json!({"schemaType": "PROTOBUF"})).await;

    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert!(rejected.message().contains(r#"registry "default" reports"#), "{rejected}");
    stage.pass_drift_checks().await;
    assert_eq!(stage.world.calls("their-reason", "POST", "/subjects/{subject}/versions").await, 2);
    stage.end().await;
}

#[tokio::test]
async fn a_registrys_rejection_is_explained_and_not_posted_again() {
    let stage = Stage::new("their-rules").await;
    stage.watch_for_drift().await;
    let text = |kind| format!(r#"syntax = "proto3"; message Order {{ {kind} total = 1; }}"#);
    stage.apply_schema("orders", &text("int32"), json!({"schemaType": "PROTOBUF"})).await;
    stage.until_version("orders", 1).await;
    stage.apply_schema("orders", &text("string"), json!({"schemaType": "PROTOBUF"})).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    let (theirs, ours) = rejected.message().split_once("the operator finds: ").unwrap();
    assert!(theirs.contains(r#"registry "default""#), "{rejected}");
    assert!(["total", "int32", "string"].iter().all(|it| ours.contains(it)), "{rejected}");
    assert_eq!(rejected.text("/status/compatibility/upgradeOrder"), "Coordinated");

    let reads = async || stage.world.calls("their-rules", "GET", "/subjects/{subject}/versions/latest").await;
    let before = reads().await;
    until("two more reconciles", TIMEOUT, async || (reads().await > before + 2).then_some(()).ok_or("fewer")).await;
    // The change would lose data, so it is only checked.
    assert_eq!(stage.world.calls("their-rules", "POST", "/subjects/{subject}/versions").await, 1);
    stage.apply(&stage.config("orders", "NONE")).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn change_planned_in_observe_mode_is_registered_in_full_mode() {
    let stage = Stage::new("predicted").await;
    for revision in [0, 1] {
        stage.registry.register("predicted.orders", "AVRO", &record("Order", &[], revision)).await.ok();
    }
    stage.connect_and_wait(json!({"management": "Observe"})).await;
    let text = r#"{"type": "record", "name": "Order", "fields": [{"name": "added0", "type": "int"}]}"#;
    stage.apply_schema("orders", text, json!({"adoption": "Update"})).await;
    stage.until_schema_is("orders", "False", "Planned").await;
    stage.connect(json!({})).await;
    stage.until_version("orders", 3).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn violation_against_the_first_of_71_versions_is_reported() {
    let stage = Stage::new("long-history").await;
    for revision in 0..71 {
        stage.registry.register("long-history.orders", "AVRO", &record("Order", &[], revision)).await.ok();
    }
    let text = r#"{"type": "record", "name": "Order", "fields": [{"name": "added0", "type": "int"}]}"#;
    stage.apply_schema("orders", text, json!({"adoption": "Update", "compatibility": "BACKWARD_TRANSITIVE"})).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(rejected.object["status"]["compatibility"]["violations"][0]["version"], 1);
    assert_eq!(rejected.text("/status/compatibility/upgradeOrder"), "ProducersFirst");
    stage.end().await;
}

#[tokio::test]
async fn byte_order_mark_folded_text_new_draft_and_ignored_default_are_each_handled() {
    let stage = Stage::new("surprises").await;
    stage.register("bom", &format!("\u{feff}{V1}"), 1).await;

    let folded = "syntax = \"proto3\"; // a box message Box { string id = 1; }\n";
    stage.apply_schema("folded", folded, json!({"schemaType": "PROTOBUF"})).await;
    assert!(stage.until_schema_is("folded", "False", "InvalidSchema").await.message().contains("schema: |"));

    let draft = r#"{"$schema": "https://json-schema.org/draft/2020-12/schema", "type": "object"}"#;
    stage.apply_schema("draft", draft, json!({"schemaType": "JSON"})).await;
    assert!(stage.until_version("draft", 1).await.advice("UnsupportedDraft").is_some());

    stage.register("default", &WITH_COUPON.replace(r#", "default": null"#, ""), 1).await;
    let dropped = stage.register("default", WITH_COUPON, 1).await;
    assert!(dropped.advice("RegistryIgnoredChange").unwrap().contains("default of field"), "{dropped}");
    stage.end().await;
}

#[tokio::test]
async fn schema_with_a_253_character_name_gets_events_and_each_write_is_logged() {
    let (stage, name) = (Stage::new("long-name").await, "n".repeat(253));
    for (text, version) in [(V1, 1), (WITH_COUPON, 2)] {
        stage.apply_schema(&name, text, json!({"subject": "long-name.orders"})).await;
        stage.until_version(&name, version).await;
    }
    stage.until_event("Schema", &name, "Normal Registered").await;
    let log = stage.world.log();
    assert_eq!(log.lines().filter(|it| it.contains("registry write") && it.contains("long-name.orders")).count(), 2);
    stage.end().await;
}
