//! A Schema says when serializers with `auto.register.schemas=false` would not find its version.

use serde_json::{Value, json};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, manifest};

use super::commands::flags;
use crate::fixture::features::Feature;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

const AS_WRITTEN: &str = r#"{"type": "object", "title": "Findable", "properties": {"id": {"type": "string"}}}"#;
const SORTED: &str = r#"{"properties": {"id": {"type": "string"}}, "title": "Findable", "type": "object"}"#;

#[tokio::test]
async fn json_schema_with_sorted_keys_gets_advice_whose_remedy_works() {
    let Some(stage) = Stage::with("findable-json", Feature::Settings).await else { return };
    stage.apply_schema("orders", AS_WRITTEN, json!({"schemaType": "JSON"})).await;
    assert_eq!(stage.until_version("orders", 1).await.advice("NotFindable"), None);

    stage.apply_schema("orders", SORTED, json!({"schemaType": "JSON"})).await;

    let orders = stage.until_version("orders", 1).await;
    assert!(orders.advice("NotFindable").is_some_and(|advice| advice.contains("set spec.normalize: true")), "{orders}");
    let workspace = Workspace::new();
    workspace.write("orders.yaml", manifest(&stage.subject("orders"), "schemaType: JSON", SORTED));
    workspace.expect(&format!("check {}", flags(&stage)), 0, "warning[NotFindable]").await;

    stage.apply_schema("orders", SORTED, json!({"schemaType": "JSON", "normalize": true})).await;

    let orders = stage.until_version("orders", 2).await;
    assert_eq!((orders.advice("NotFindable"), orders.advice("NotNormalized")), (None, None));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn import_that_is_not_normalized_is_reported_on_the_schema_that_uses_it() {
    // Normalization writes the name `Currency` in full.
    const MONEY: &str = "syntax = \"proto3\";\npackage findable;\n\
                         message Money { int64 cents = 1; Currency currency = 2; }\n\
                         message Currency { string code = 1; }\n";
    let order = |more: &str| {
        format!(
            "syntax = \"proto3\";\npackage findable;\nimport \"findable-import.money\";\n\
             message Order {{ Money total = 1; map<string, string> tags = 2; {more} }}\n"
        )
    };
    let Some(stage) = Stage::with("findable-import", Feature::Settings).await else { return };
    let spec = |references: Value| json!({"schemaType": "PROTOBUF", "normalize": true, "references": references});
    let following =
        || spec(json!([{"name": "findable-import.money", "schemaRef": {"name": "money"}, "follow": "Always"}]));
    stage.registry.register(&stage.subject("money"), "PROTOBUF", MONEY).await.ok();
    stage.apply_schema("money", MONEY, spec(json!([]))).await;
    stage.until_version("money", 1).await;

    stage.apply_schema("orders", &order("string note = 3;"), following()).await;

    let orders = stage.until_version("orders", 1).await;
    assert!(
        orders.advice("NotFindable").is_some_and(|advice| advice.contains(r#"import "findable-import.money""#)),
        "{orders}"
    );
    stage.apply_schema("money", &format!("{MONEY}\n"), spec(json!([]))).await;
    let is_findable = |orders: &Snapshot| orders.latest() == Some(2) && orders.advice("NotFindable").is_none();
    stage.until("Schema", "orders", "findable", TIMEOUT, is_findable).await;
    stage.end_without_vetting().await;
}
