//! Making an older version the latest again, where the registry can, and reporting it where it cannot.

use serde_json::json;
use test_support::harness::{TIMEOUT, until_next_second};

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

const CANNOT: &str = "cannot make an older version the latest";

#[tokio::test]
async fn rollback_adds_a_version_or_is_reported_as_unsupported() {
    let stage = Stage::new("rollback").await;
    stage.register("orders", V1, 1).await;
    stage.register("orders", WITH_COUPON, 2).await;

    stage.apply(&stage.schema("orders", V1)).await;

    if stage.has(Feature::Rollback).await {
        assert_eq!(stage.until_version("orders", 3).await.applied(), Some(3));
        stage.until_event("Schema", "orders", "Normal RolledBack: ").await;
        assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2, 3]);
        assert_eq!(stage.writes().await, 3);
    } else {
        let orders = stage.until_schema_is("orders", "True", "EarlierVersion").await;
        assert!(orders.message().contains(CANNOT), "{orders}");
        assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    }
    stage.end().await;
}

#[tokio::test]
async fn external_version_is_reverted_or_reported_as_drift_if_rollback_is_unsupported() {
    let stage = Stage::new("revert").await;
    stage.watch_for_drift().await;
    stage.apply_schema("orders", V1, json!({"driftPolicy": "Revert"})).await;
    stage.until_version("orders", 1).await;

    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();

    if stage.has(Feature::Rollback).await {
        stage.until_version("orders", 3).await;
    } else {
        let orders = stage.until_schema_is("orders", "False", "Drifted").await;
        assert!(orders.message().contains(CANNOT), "{orders}");
        assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    }
    stage.end().await;
}

#[tokio::test]
async fn external_versions_are_reverted_three_times_an_hour_and_then_stall() {
    let Some(stage) = Stage::with("revert-limit", Feature::Rollback).await else { return };
    stage.watch_for_drift().await;
    stage.apply_schema("orders", V1, json!({"driftPolicy": "Revert"})).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    let subject = stage.subject("orders");
    for (round, latest) in [3, 5, 7].into_iter().enumerate() {
        let foreign = WITH_COUPON.replace("coupon", &format!("coupon{round}"));
        stage.vet().await;
        // Status cannot distinguish two reverts within one second.
        until_next_second().await;
        stage.registry.register(&subject, "AVRO", &foreign).await.ok();
        let reverted = stage
            .until("Schema", "orders", &format!("put back as version {latest}"), TIMEOUT, |orders| {
                orders.state("Ready") == "True" && orders.latest() == Some(latest)
            })
            .await;
        assert_eq!(reverted.object["status"]["reverts"].as_array().map(Vec::len), Some(round + 1), "{reverted}");
    }
    stage.until_event("Schema", "orders", "Normal Reverted: ").await;

    stage.vet().await;
    stage.registry.register(&subject, "AVRO", &WITH_COUPON.replace("coupon", "last")).await.ok();
    let given_up = stage.until_schema_is("orders", "False", "Drifted").await;
    assert!(given_up.is("Stalled") && given_up.is("Drifted"), "{given_up}");
    assert!(given_up.message().contains("3 times within an hour"), "{}", given_up.message());
    assert_eq!(given_up.latest(), Some(8));
    stage.end().await;
}
