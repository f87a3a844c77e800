//! A schema equals the version that the registry stored for it, even if the registry rewrote the text.

use serde_json::{Value, json};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use crate::fixture::features::Feature;
use crate::fixture::stage::Stage;

/// Registers `money`. Returns two versions of a schema that the registry may rewrite, and its other spec fields.
async fn referring(stage: &Stage<'_>, format: &str) -> ([String; 2], Value) {
    let proto = |body: &str| format!(r#"syntax = "proto3"; {body}"#);
    let (money, name, texts) = if format == "AVRO" {
        let fields = ["fee:shop.Money", "fee:shop.Money stops:int=0"];
        (record("shop.Money", "cents:long"), "shop.Money", fields.map(|fields| record("shop.Delivery", fields)))
    } else {
        let delivery = |more| {
            proto(&format!(r#"package shop.post; import "money.proto"; message Delivery {{ Money fee = 1; {more} }}"#))
        };
        (
            proto("package shop; message Money { int64 cents = 1; }"),
            "money.proto",
            ["", "int32 stops = 2;"].map(delivery),
        )
    };
    stage.apply_schema("money", &money, json!({"schemaType": format})).await;
    let references = json!([{"name": name, "schemaRef": {"name": "money"}}]);
    (texts, json!({"schemaType": format, "normalize": format == "PROTOBUF", "references": references}))
}

#[rstest::rstest]
#[case::avro_full_name("AVRO")]
#[case::protobuf_parent_package("PROTOBUF")]
#[tokio::test]
async fn schema_stays_in_sync_when_the_registry_rewrites_a_referenced_type_name(#[case] format: &str) {
    let stage = Stage::new(&format!("respelled-{}", format.to_lowercase())).await;
    let (texts, mut fields) = referring(&stage, format).await;
    for (text, version) in texts.iter().zip(1..) {
        stage.apply_schema("delivery", text, fields.clone()).await;
        assert_eq!(stage.until_version("delivery", version).await.advice("RegistryIgnoredChange"), None);
    }

    stage.delete("Schema", "delivery").await;
    fields["adoption"] = json!("Update");
    stage.apply_schema("delivery", &texts[0], fields.clone()).await;
    stage.until_schema_is("delivery", "True", "EarlierVersion").await;
    stage.apply_schema("delivery", &texts[1], fields.clone()).await;
    stage.until_version("delivery", 2).await;
    assert_eq!(stage.writes().await, 3);

    if stage.has(Feature::Rollback).await {
        stage.apply_schema("delivery", &texts[0], fields.clone()).await;
        stage.until_version("delivery", 3).await;
        stage.delete("Schema", "delivery").await;
        stage.apply_schema("delivery", &texts[0], fields).await;
        assert_eq!(stage.until_version("delivery", 3).await.advice("RegistryIgnoredChange"), None);
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn first_metadata_of_a_rewritten_schema_keeps_undeclared_entries() {
    let Some(stage) = Stage::with("respelled-entries", Feature::Settings).await else { return };
    let ([old, new], mut fields) = referring(&stage, "PROTOBUF").await;
    let (subject, config) = (stage.subject("delivery"), format!("/config/{}", stage.subject("delivery")));
    stage.registry.put(&config, json!({"defaultMetadata": {"properties": {"owner": "a"}}})).await;
    stage.apply_schema("delivery", &old, fields.clone()).await;
    stage.until_version("delivery", 1).await;
    stage.registry.put(&config, json!({"defaultMetadata": {"properties": {}}})).await;

    fields["metadata"] = json!({"properties": {"major": "1"}});
    stage.apply_schema("delivery", &new, fields).await;

    stage.until_version("delivery", 2).await;
    let stored = stage.registry.version(&subject, 2).await.unwrap();
    assert_eq!(stored["metadata"]["properties"], json!({"major": "1", "owner": "a"}));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn metadata_edits_of_a_rewritten_schema_are_written_once() {
    // Going back to earlier metadata makes an older version the latest.
    let Some(stage) = Stage::with("respelled-metadata", Feature::Rollback).await else { return };
    let ([old, new], mut fields) = referring(&stage, "AVRO").await;
    for (text, owner, version) in [(&old, "a", 1), (&old, "b", 2), (&old, "a", 3), (&new, "c", 4)] {
        fields["metadata"] = json!({"properties": {"owner": owner}});
        stage.apply_schema("delivery", text, fields.clone()).await;
        stage.until_version("delivery", version).await;
    }

    stage.delete("Schema", "delivery").await;
    fields.as_object_mut().unwrap().remove("metadata");
    fields["adoption"] = json!("Update");
    stage.apply_schema("delivery", &old, fields).await;

    stage.until_schema_is("delivery", "True", "EarlierVersion").await;
    assert_eq!(stage.writes().await, 5);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn schema_whose_option_values_the_registry_rewrites_can_be_reverted() {
    let Some(stage) = Stage::with_all("respelled-options", &[Feature::Metadata, Feature::Rollback]).await else {
        return;
    };
    let text = |fields: &str| format!(r#"syntax = "proto3"; option (limit) = 0xFF; message Order {{ {fields} }}"#);
    let (original, extended) = (text("string id = 1;"), text("string id = 1; string note = 2;"));
    let plain = json!({"schemaType": "PROTOBUF", "normalize": true});
    let mut owned = plain.clone();
    owned["metadata"] = json!({"properties": {"owner": "shop"}});

    let edits = [(&original, &plain), (&original, &owned), (&extended, &owned), (&original, &owned)];
    for ((text, fields), version) in edits.into_iter().zip(1..) {
        stage.apply_schema("orders", text, fields.clone()).await;
        let orders = stage.until_decided("Schema", "orders").await;
        assert_eq!((orders.reason(), orders.latest()), ("InSync", Some(version)), "{orders}");
        assert_eq!(orders.advice("RegistryIgnoredChange"), None);
    }

    assert_eq!(stage.recheck("orders").await.advice("RegistryIgnoredChange"), None);
    assert_eq!(stage.writes().await, 4);
    stage.end_without_vetting().await;
}

/// Karapace stores a text in only one format, and Apicurio guesses the format from the text.
#[tokio::test]
async fn a_json_schema_with_the_text_of_an_avro_schema_is_never_stored_as_avro() {
    let stage = Stage::new("same-text").await;
    let text = r#"{"type":"string"}"#;
    stage.register("avro", text, 1).await;

    stage.apply_schema("json", text, json!({"schemaType": "JSON"})).await;

    let judged = stage.until("Schema", "json", "judged", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await;
    if !judged.is("Ready") {
        assert!(judged.reason() == "InvalidSchema" && judged.message().contains("$schema"), "{judged}");
        let declared = r#"{"$schema":"http://json-schema.org/draft-07/schema#","type":"string"}"#;
        stage.apply_schema("json", declared, json!({"schemaType": "JSON"})).await;
    }
    stage.until_version("json", 1).await;
    assert_eq!(stage.registry.version(&stage.subject("json"), 1).await.unwrap()["schemaType"], "JSON");
    stage.end().await;
}
