//! Editing a `schemaFrom` ConfigMap has the same effect as editing the Schema.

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
    stage.kubectl("delete configmap schemas").await;
    stage.until_schema_is("orders", "False", "ConfigMapNotFound").await;

    // The same text inline is the same schema.
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn a_schema_edited_together_with_its_reference_uses_the_new_version() {
    let stage = Stage::new("config-map-refs").await;
    let references = json!({"references": [{"name": "money", "schemaRef": {"name": "money"}}]});
    stage.kubectl_apply(&[with_spec(schema(&stage, "order"), references), schema(&stage, "money")]).await;
    for version in [1, 2] {
        let files = json!({"order": record("order", &["money"], version), "money": record("money", &[], version)});
        stage.apply_config_map("schemas", files).await;
        let order = stage.until_version("order", version as i64).await;
        assert_eq!(order.object["status"]["references"][0]["version"], version);
    }
    stage.end().await;
}
