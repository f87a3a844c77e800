//! The remedy in a message works, and destroys no more than it has to.

use serde_json::json;
use test_support::harness::workspace::record;

use crate::fixture::features::Feature;
use crate::fixture::orders::{LIST, V1};
use crate::fixture::stage::Stage;

#[tokio::test]
async fn a_blocked_deletion_names_the_referring_version() {
    let stage = Stage::new("remedy-referrer").await;
    let list = stage.subject("list");
    stage.apply_schema("orders", &V1.replace("\"id\"", "\"remedy\""), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    // Only the second of three versions has the reference.
    stage.registry.register(&list, "AVRO", &record("List", "remedy:int")).await.ok();
    stage.registry.set_level(&list, "NONE").await;
    let references = json!([{"name": "Order", "subject": stage.subject("orders"), "version": 1}]);
    stage.registry.register_referring(&list, "AVRO", LIST, references).await.ok();
    stage.registry.register(&list, "AVRO", &record("List", "remedy:long")).await.ok();

    stage.start_deleting("Schema", "orders").await;

    let blocked = stage.until_message("Schema", "orders", &list).await;
    assert!(blocked.message().contains("version 2"), "{}", blocked.message());
    stage.patch("Schema", "orders", json!({"spec": {"deletionPolicy": "Retain"}})).await;
    stage.end().await;
}

/// An override sets the level NONE, at which Confluent still checks reserved fields.
#[rstest::rstest]
#[case::used("remedy-reserved-used", "id:int zz:int=0", "zz")]
#[case::released("remedy-reserved-released", "id:int", "yy")]
#[tokio::test]
async fn no_override_is_offered_for_a_reserved_field(
    #[case] namespace: &str,
    #[case] fields: &str,
    #[case] reserved: &str,
) {
    let Some(stage) = Stage::with(namespace, Feature::Settings).await else { return };
    let reserving = |names: &str| json!({"metadata": {"properties": {"confluent:reserved": names}}});
    stage.registry.set_config(&stage.subject("orders"), json!({"validateFields": true})).await;
    stage.apply_schema("orders", &record("Item", "id:int"), reserving("zz")).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", &record("Item", fields), reserving(reserved)).await;

    let rejected = stage.until_decided("Schema", "orders").await;
    assert!(rejected.is("Stalled") && rejected.message().contains("zz"), "{rejected}");
    let conditions = json!(rejected.conditions()).to_string();
    assert!(!conditions.contains("replacesFingerprint"), "{conditions}");
    stage.end_without_vetting().await;
}

/// Without `force`, Confluent rejects IMPORT for a live subject, and permanently deletes a soft-deleted one.
#[tokio::test]
async fn import_mode_is_forced_as_documented_and_deletes_nothing() {
    let Some(stage) = Stage::with("forced-import", Feature::PlainModes).await else { return };
    for name in ["live", "deleted"] {
        stage.registry.register(&stage.subject(name), "AVRO", V1).await.ok();
    }
    stage.registry.delete(&stage.subject("deleted")).await;

    for name in ["live", "deleted"] {
        stage.apply_config(name, json!({"mode": "IMPORT"})).await;
        stage.until_config_is(name, "True", "InSync").await;
        let versions = format!("/subjects/{}/versions?deleted=true", stage.subject(name));
        assert_eq!(stage.registry.get(&versions).await, json!([1]), "{name}");
    }

    let description = stage.kubectl("explain subjectconfigs.spec.mode").await;
    assert!(description.contains("force"), "{description}");
    stage.end_without_vetting().await;
}
