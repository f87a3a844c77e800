//! Editing a `schemaFrom` ConfigMap has the same effect as editing the Schema.

use crate::fixture::timings::{BRIEF, NEVER};
use serde_json::{Value, json};

use crate::behaviour::references::record;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::{Stage, with_spec};

/// A Schema whose text is under its own name in the ConfigMap `schemas`.
pub fn schema(stage: &Stage<'_>, name: &str) -> Value {
    let source = json!({"configMapKeyRef": {"name": "schemas", "key": name}});
    stage.resource("Schema", name, json!({"subject": stage.subject(name), "schemaFrom": source}))
}

#[tokio::test]
async fn schema_follows_edits_of_its_config_map() {
    let stage = Stage::new("config-map").await;
    stage.apply(&schema(&stage, "orders")).await;
    stage.until_schema_is("orders", "False", "ConfigMapNotFound").await;
    stage.apply_config_map("schemas", json!({"other": V1})).await;
    stage.until_message("Schema", "orders", r#"has no key "orders""#).await;
    stage.apply_config_map("schemas", json!({"orders": format!("\u{feff}{V1}\r\n")})).await;
    stage.until_version("orders", 1).await;
    stage.apply_config_map("schemas", json!({"orders": WITH_CURRENCY})).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.apply_config_map("schemas", json!({"orders": WITH_COUPON})).await;
    stage.until_version("orders", 2).await;
    stage.apply_config_map("schemas", json!({"orders": V1})).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;
    stage.kubectl("delete configmap schemas").await;
    stage.until_schema_is("orders", "False", "ConfigMapNotFound").await;

    // The same text inline is the same schema.
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn advice_names_the_config_map_as_the_place_of_the_text() {
    let stage = Stage::new("config-map-advice").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();
    stage.apply_config_map("schemas", json!({"orders": V1})).await;

    stage.apply(&schema(&stage, "orders")).await;

    stage.until_message("Schema", "orders", "put version 1 in the text of spec.schemaFrom").await;
    stage.end().await;
}

#[tokio::test]
async fn a_schema_edited_together_with_its_reference_uses_the_new_version() {
    let stage = Stage::new("config-map-refs").await;
    let references = json!({"references": [{"name": "money", "schemaRef": {"name": "money"}}]});
    let files =
        |revision| json!({"order": record("order", &["money"], revision), "money": record("money", &[], revision)});
    stage.apply_config_map("schemas", files(1)).await;
    stage.apply_together(&[with_spec(schema(&stage, "order"), references), schema(&stage, "money")]).await;
    assert_eq!(stage.until_version("order", 1).await.object["status"]["references"][0]["version"], 1);
    stage.retime(&[("Schema", "order")], |timings| timings.reference_grace = NEVER).await;
    // The report on a later edit shows that the operator has the new timings.
    stage.patch("Schema", "money", json!({"spec": {"driftPolicy": "Ignore"}})).await;
    stage.until_version("money", 1).await;

    stage.apply_config_map("schemas", files(2)).await;

    stage.until_version("money", 2).await;
    stage.retime(&[("Schema", "order")], |timings| timings.reference_grace = BRIEF).await;
    assert_eq!(stage.until_version("order", 2).await.object["status"]["references"][0]["version"], 2);
    stage.end().await;
}
