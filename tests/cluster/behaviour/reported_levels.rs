//! Status shows the level that is in force, and events blame only other clients' changes on other clients.

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

const LEVEL: &str = "/status/compatibility/level";

#[tokio::test]
async fn level_declared_on_an_alias_is_not_reported_as_effective() {
    let Some(stage) = Stage::with("alias-level", Feature::Settings).await else { return };
    let (alias, target) = (stage.subject("alias"), stage.subject("target"));
    stage.registry.register(&target, "AVRO", WITH_CURRENCY).await.ok();

    stage.apply_config("alias", json!({"alias": target, "compatibility": "FULL_TRANSITIVE"})).await;

    let config = stage.until_decided("SubjectConfig", "alias").await;
    if config.is("Ready") {
        // Only the target's level counts, so this break of FULL is accepted.
        stage.registry.register(&alias, "AVRO", V1).await.ok();
        assert_eq!(stage.registry.versions(&target).await, [1, 2]);
        let is_advised = config.object["status"]["advice"][0].is_object();
        assert!(is_advised || config.text(LEVEL) != "FULL_TRANSITIVE", "{config}");
    }
    assert_eq!(stage.registry.level(&target).await, None, "no resource declares the target's level");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_registry_with_a_context_shows_the_level_and_mode_of_the_context() {
    let Some(stage) = Stage::in_context("context-status", &[]).await else { return };
    let shown = |it: &Snapshot| format!("{} {}", it.text("/status/compatibility"), it.text("/status/mode"));

    stage.connect_in_context(json!({"global": {"compatibility": "NONE", "mode": "READONLY"}})).await;
    stage.until("SchemaRegistry", "default", "as declared", TIMEOUT, |it| shown(it) == "NONE READONLY").await;

    stage.connect_in_context(json!({})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.registry.set_mode(&stage.context(), "READWRITE").await;
    stage.until("SchemaRegistry", "default", "reset", TIMEOUT, |it| shown(it) == "BACKWARD READWRITE").await;
    stage.registry.set_level(&stage.context(), "FULL").await;
    stage.until("SchemaRegistry", "default", "up to date", TIMEOUT, |it| shown(it) == "FULL READWRITE").await;
    stage.end().await;
}

#[tokio::test]
async fn replica_reports_its_actual_level_until_the_declared_one_is_replicated() {
    let stage = Stage::new("replica-level").await;
    let subject = stage.subject("orders");
    stage.connect(json!({"role": "Replica", "driftCheckSeconds": 5})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.registry.register(&subject, "AVRO", V1).await.ok();
    stage.registry.set_level(&subject, "FORWARD").await;

    stage.apply_schema("orders", V1, json!({"compatibility": "FULL"})).await;

    let orders = stage.until("Schema", "orders", "read", TIMEOUT, |it| !it.text(LEVEL).is_empty()).await;
    assert_eq!(orders.text(LEVEL), "FORWARD", "{orders}");
    stage.registry.set_level(&subject, "FULL").await;
    stage.until("Schema", "orders", "replicated", TIMEOUT, |it| it.is("Ready") && it.text(LEVEL) == "FULL").await;
    assert_eq!(stage.writes().await, 0);
    stage.end().await;
}

/// A permanent delete also removes the subject's config.
#[tokio::test]
async fn a_level_lost_to_a_hard_delete_is_not_blamed_on_another_client() {
    let stage = Stage::new("own-hard-delete").await;
    stage.watch_for_drift().await;
    let (subject, text) = (stage.subject("orders"), V1.replace("\"id\"", "\"blamed\""));
    stage.apply_schema("orders", &text, json!({"deletionPolicy": "HardDelete"})).await;
    stage.until_version("orders", 1).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is_at_rest("orders").await;

    stage.delete("Schema", "orders").await;

    // Apicurio accepts no level for a subject without a version.
    stage.apply(&stage.schema("orders", &text)).await;
    until("the level to be set again", TIMEOUT, async || {
        let level = stage.registry.level(&subject).await;
        (level.as_deref() == Some("FULL")).then_some(()).ok_or(format!("{level:?}"))
    })
    .await;
    stage.pass_drift_checks().await;
    let events = stage.events("SubjectConfig", "orders").await;
    assert!(events.iter().all(|event| !event.contains("another client")), "{events:#?}");
    // A few recorded restores would stall the resource with NotHeld.
    let config = stage.until_config_is("orders", "True", "InSync").await;
    assert!(config.object["status"]["putBacks"][0].is_null(), "{config}");
    stage.end_without_vetting().await;
}
