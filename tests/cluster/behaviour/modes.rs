//! Read-only subjects.

use serde_json::json;

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

#[tokio::test]
async fn a_read_only_subject_matters_only_while_a_write_is_pending() {
    let Some(stage) = Stage::with("readonly", Feature::PlainModes).await else { return };
    stage.watch_for_drift().await;
    stage.register("orders", V1, 1).await;
    let with_override = stage.has(Feature::Modes).await.then_some("READONLY_OVERRIDE");
    for mode in ["READONLY"].into_iter().chain(with_override) {
        let path = format!("/mode/{}", stage.subject("orders"));
        stage.registry.put(&path, json!({"mode": mode})).await;
        // A formatting change needs no write.
        stage.register("orders", &V1.replace(':', ": "), 1).await;

        stage.apply(&stage.schema("orders", WITH_COUPON)).await;
        let blocked = stage.until_schema_is("orders", "False", "RegistryReadOnly").await;
        assert!(blocked.is("Stalled") && blocked.message().contains(mode), "{blocked}");
        assert_eq!(blocked.latest(), Some(1));
        stage.register("orders", V1, 1).await;
    }
    let path = format!("/mode/{}", stage.subject("orders"));
    stage.registry.put(&path, json!({"mode": "READWRITE"})).await;
    stage.register("orders", WITH_COUPON, 2).await;
    stage.end().await;
}

#[tokio::test]
async fn level_waits_while_the_subject_is_read_only_and_is_set_afterwards() {
    let Some(stage) = Stage::with("level-readonly", Feature::PlainModes).await else { return };
    stage.watch_for_drift().await;
    stage.register("orders", V1, 1).await;
    let path = format!("/mode/{}", stage.subject("orders"));
    stage.registry.put(&path, json!({"mode": "READONLY"})).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    assert!(stage.until_config_is("orders", "False", "RegistryReadOnly").await.is("Stalled"));

    stage.registry.put(&path, json!({"mode": "READWRITE"})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FULL"));
    stage.end().await;
}
