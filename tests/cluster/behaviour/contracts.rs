//! `metadata` and `ruleSet` of a Schema.

use serde_json::{Value, json};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, manifest};

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

#[tokio::test]
async fn metadata_is_written_when_set_kept_when_unset_and_cleared_when_empty() {
    // Going back to earlier metadata makes an older version the latest.
    let Some(stage) = Stage::with("contract-metadata", Feature::Rollback).await else { return };
    for (text, fields, version, owner) in [
        (V1, json!({"metadata": {"properties": {"owner": "a"}}}), 1, json!("a")),
        (V1, json!({"metadata": {"properties": {"owner": "b"}}}), 2, json!("b")),
        (V1, json!({"metadata": {"properties": {"owner": "a"}}}), 3, json!("a")),
        (V1, json!({}), 3, json!("a")),
        (WITH_COUPON, json!({}), 4, json!("a")),
        (WITH_COUPON, json!({"metadata": {}}), 5, Value::Null),
        (WITH_COUPON, json!({"metadata": {"properties": {"owner": "c"}}}), 6, json!("c")),
        // Server-side apply must not turn this into null.
        (V1, json!({"metadata": {}}), 7, Value::Null),
    ] {
        stage.apply_schema("orders", text, fields).await;
        assert_eq!(stage.until_version("orders", version).await.advice("RegistryIgnoredChange"), None);
        let latest = stage.registry.version(&stage.subject("orders"), "latest").await.unwrap();
        assert_eq!(latest["metadata"]["properties"]["owner"], owner, "version {version}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn rule_set_is_sent_once_and_not_ready_if_the_registry_drops_it() {
    let stage = Stage::new("contract-rules").await;
    let rule = json!({"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"});
    let fields = json!({"ruleSet": {"domainRules": [rule]}});
    let mut is_dropped = false;
    for _ in ["created", "adopted"] {
        stage.apply_schema("orders", V1, fields.clone()).await;
        stage.until_decided("Schema", "orders").await;

        let orders = stage.recheck("orders").await;
        let stored = stage.registry.version(&stage.subject("orders"), 1).await.unwrap();
        is_dropped = stored["ruleSet"].is_null();
        assert_eq!(orders.reason(), if is_dropped { "NotHeld" } else { "InSync" }, "{orders}");
        stage.delete("Schema", "orders").await;
    }
    let workspace = Workspace::new();
    workspace.write("a.yaml", manifest(&stage.subject("orders"), &format!("ruleSet: {}", fields["ruleSet"]), V1));
    let (code, part) = if is_dropped { (1, "is not in force") } else { (0, "1 unchanged") };
    workspace.expect(&format!("plan --timeout 120 --registry {}", stage.registry.url()), code, part).await;
    assert_eq!(stage.writes().await, 1);
    stage.end().await;
}

#[rstest::rstest]
#[case::with_a_new_field("field", WITH_COUPON, "Order.coupon")]
#[case::alone("only", V1, "Order")]
#[tokio::test]
async fn tag_from_another_client_blocks_an_edit_until_the_spec_includes_it(
    #[case] name: &str,
    #[case] text: &str,
    #[case] tagged: &str,
) {
    let Some(stage) = Stage::with(&format!("foreign-tag-{name}"), Feature::Metadata).await else { return };
    stage.watch_for_drift().await;
    let (ours, theirs) =
        (json!({"tags": {"Order.id": ["KEY"]}}), json!({"tags": {"Order.id": ["KEY"], tagged: ["PII"]}}));
    stage.apply_schema("orders", V1, json!({"metadata": ours})).await;
    stage.until_version("orders", 1).await;
    stage.registry.post(&stage.subject("orders"), json!({"schema": text, "metadata": theirs})).await.ok();
    let drifted = stage.until_schema_is("orders", "False", "Drifted").await;
    assert!(drifted.message().contains("spec.metadata") && drifted.message().contains("PII"), "{drifted}");

    let edited = WITH_COUPON.replace("coupon", if text == V1 { "note" } else { "coupon" });
    stage.apply_schema("orders", &edited, json!({"metadata": ours})).await;
    let rejected = stage.until("Schema", "orders", "stalled", TIMEOUT, |it| it.is("Stalled")).await;
    assert!(rejected.message().contains("spec.metadata") && rejected.message().contains("PII"), "{rejected}");
    assert_eq!(stage.writes().await, 1);

    stage.apply_schema("orders", &edited, json!({"metadata": theirs})).await;
    stage.until_version("orders", if text == V1 { 3 } else { 2 }).await;
    let latest = stage.registry.version(&stage.subject("orders"), "latest").await.unwrap();
    assert_eq!(latest["metadata"]["tags"], theirs["tags"]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn stale_manifest_with_new_metadata_does_not_roll_the_subject_back() {
    let Some(stage) = Stage::with("stale-metadata", Feature::MetadataProperties).await else { return };
    for text in [V1, WITH_COUPON] {
        stage.registry.register(&stage.subject("orders"), "AVRO", text).await.ok();
    }

    stage.apply_schema("orders", V1, json!({"adoption": "Update", "metadata": {"properties": {"owner": "a"}}})).await;

    let judged = stage.until("Schema", "orders", "judged", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await;
    assert_eq!(judged.reason(), "NotLatest", "{judged}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn registry_default_metadata_does_not_count_as_a_difference_from_the_spec() {
    let Some(stage) = Stage::with("default-metadata", Feature::Settings).await else { return };
    let subject = stage.subject("orders");
    let set_default = async |tier: &str| {
        let default = json!({"properties": {"tier": tier}, "tags": {"Order.id": ["INTERNAL"], "Order": ["ENTITY"]}});
        stage.registry.put(&format!("/config/{subject}"), json!({"defaultMetadata": default})).await;
    };
    let metadata = json!({"properties": {"owner": "a"}, "tags": {"Order.id": ["KEY"]}});
    set_default("gold").await;
    stage.apply_schema("orders", V1, json!({"metadata": metadata})).await;
    assert_eq!(stage.until_version("orders", 1).await.advice("RegistryIgnoredChange"), None);
    let stored = stage.registry.version(&subject, 1).await.unwrap();
    assert_eq!(stored["metadata"]["tags"], json!({"Order": ["ENTITY"], "Order.id": ["KEY"]}));

    set_default("silver").await;

    assert_eq!(stage.recheck("orders").await.advice("RegistryIgnoredChange"), None);
    let workspace = Workspace::new();
    workspace.write("a.yaml", manifest(&subject, &format!("metadata: {metadata}"), V1));
    workspace.expect(&format!("plan --timeout 120 --registry {}", stage.registry.url()), 0, "1 unchanged").await;
    stage.delete("Schema", "orders").await;
    stage.apply_schema("orders", V1, json!({"metadata": metadata})).await;
    assert_eq!(stage.until_version("orders", 1).await.advice("RegistryIgnoredChange"), None);
    assert_eq!(stage.writes().await, 1);
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[case::from_the_start("start", json!({"metadata": {"tags": {"Order.id": ["KEY"]}}}))]
#[case::later("later", json!({}))]
#[case::beside_properties("beside", json!({"metadata": {"properties": {"owner": "a"}}}))]
#[tokio::test]
async fn declaring_tags_keeps_the_existing_tags_of_other_clients(#[case] name: &str, #[case] first: Value) {
    let Some(stage) = Stage::with(&format!("adopted-tag-{name}"), Feature::Metadata).await else { return };
    let subject = stage.subject("orders");
    let theirs = json!({"properties": {"owner": "a"}, "tags": {"Order": ["PII"], "Order.id": ["KEY"]}});
    stage.registry.post(&subject, json!({"schema": V1, "metadata": theirs})).await.ok();
    stage.apply_schema("orders", V1, first).await;
    stage.until_version("orders", 1).await;

    for (tags, version) in [(json!({"Order.id": ["ID"], "Order.coupon": ["NEW"]}), 2), (json!({"Order.id": ["ID"]}), 3)]
    {
        stage.apply_schema("orders", WITH_COUPON, json!({"metadata": {"tags": tags}})).await;

        assert_eq!(stage.until_version("orders", version).await.advice("RegistryIgnoredChange"), None);
        let mut expected = tags;
        expected["Order"] = json!(["PII"]);
        assert_eq!(stage.registry.version(&subject, version).await.unwrap()["metadata"]["tags"], expected);
    }
    let workspace = Workspace::new();
    workspace.write("a.yaml", manifest(&subject, "metadata: {tags: {Order.id: [ID]}}", WITH_COUPON));
    workspace.commit();
    workspace
        .expect(&format!("plan --timeout 120 --against-git HEAD --registry {}", stage.registry.url()), 0, "1 unchanged")
        .await;

    // A metadata part that is no longer declared is kept, and so are tags that were never declared.
    let both = "metadata: {tags: {Order.id: [ID]}, properties: {owner: a}}";
    workspace.write("a.yaml", manifest(&subject, both, WITH_COUPON));
    workspace.commit();
    workspace.write("a.yaml", manifest(&subject, "metadata: {tags: {Order.id: [ID]}}", WITH_COUPON));
    workspace
        .expect(&format!("plan --timeout 120 --against-git HEAD --registry {}", stage.registry.url()), 0, "1 unchanged")
        .await;
    stage.end_without_vetting().await;
}
