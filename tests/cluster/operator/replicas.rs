//! `role: Replica`, and deleted versions under `driftPolicy: Revert`.

use serde_json::json;

use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

#[tokio::test]
async fn schema_on_a_replica_waits_for_replication_and_never_writes() {
    let stage = Stage::new("replica").await;
    stage.connect(json!({"role": "Replica", "driftCheckSeconds": 5})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "HardDelete"})).await;
    stage.until_message("Schema", "orders", "to be replicated").await;
    let subject = stage.subject("orders");
    assert!(stage.registry.versions(&subject).await.is_empty());
    for (text, version) in [(V1, 1), (WITH_COUPON, 2)] {
        stage.registry.register(&subject, "AVRO", text).await.ok();
        stage.until_version("orders", version).await;
    }
    stage.delete("Schema", "orders").await;
    assert_eq!(stage.registry.versions(&subject).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn a_deleted_version_is_registered_again_under_revert() {
    let stage = Stage::new("revert-deleted").await;
    stage.watch_for_drift().await;
    stage.apply_schema("orders", V1, json!({"driftPolicy": "Revert"})).await;
    stage.until_version("orders", 1).await;
    stage.registry.delete(&stage.subject("orders")).await;
    stage.until_version("orders", 2).await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [2]);
    stage.end_without_vetting().await;
}
