//! One audited breaking change through `spec.override`.

use serde_json::Value;

use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;

/// Gets a change rejected, and returns the block that the rejection offers.
pub async fn offered(stage: &Stage<'_>) -> Value {
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    let message = rejected.condition("Compatible").and_then(|it| it["message"].as_str()).expect("a message");
    serde_saphyr::from_str(message.split_once("add to spec: ").expect("an offer").1).expect("YAML")
}

#[tokio::test]
async fn an_override_admits_exactly_one_change() {
    let stage = Stage::new("override").await;
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    let block = offered(&stage).await;
    stage.apply_schema("orders", WITH_CURRENCY, block.clone()).await;
    let orders = stage.until_version("orders", 2).await;
    assert_eq!(orders.object["status"]["override"]["version"], 2, "{orders}");
    assert!(
        stage.until_event("Schema", "orders", "Warning CompatibilityOverridden").await.contains("WHY THIS IS SAFE")
    );
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "FULL");
    stage.apply_schema("orders", &WITH_CURRENCY.replace("currency", "unit"), block).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.end().await;
}
