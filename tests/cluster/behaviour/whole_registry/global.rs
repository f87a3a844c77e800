//! Settings and modes of the whole registry.

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::behaviour::settings::configure;
use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

#[tokio::test]
async fn the_global_level_is_set_enforced_and_restored() {
    let Some(stage) = Stage::alone("global-level", &[]).await else { return };
    stage.connect(json!({"global": {"compatibility": "FULL"}, "driftCheckSeconds": 5})).await;
    let is_set = async || {
        let config = stage.registry.get("/config").await;
        (config["compatibilityLevel"] == "FULL").then_some(()).ok_or(config)
    };
    until("the global level", TIMEOUT, is_set).await;
    stage.register("orders", WITH_CURRENCY, 1).await;

    stage.apply(&stage.schema("orders", V1)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(rejected.text("/status/compatibility/level"), "FULL");
    stage.register("orders", WITH_CURRENCY, 1).await;

    stage.registry.put("/config", json!({"compatibility": "NONE"})).await;
    until("the global level to be restored", TIMEOUT, is_set).await;
    stage.end().await;
}

#[tokio::test]
async fn subject_config_without_a_level_keeps_the_declared_global_level() {
    let Some(stage) = Stage::alone("config-global", &[Feature::Settings]).await else { return };
    stage.watch_for_drift().await;
    stage.connect(json!({"identity": "config-global", "global": {"compatibility": "FULL", "normalize": true}})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    assert_eq!(stage.registry.get("/config").await, json!({"compatibilityLevel": "FULL", "normalize": true}));
    configure(&stage, "a", json!({"validateFields": true})).await;
    stage.until_config_is("a", "True", "InSync").await;
    let expected = json!({"compatibilityLevel": "FULL", "normalize": true, "validateFields": true});
    assert_eq!(stage.registry.effective_config("a").await, expected);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn inherited_settings_are_copied_and_follow_their_source() {
    let Some(stage) = Stage::alone("inherit", &[Feature::CompatibilityPolicy, Feature::UnmergedScopes]).await else {
        return;
    };
    stage.watch_for_drift().await;
    let config = async |name: &str| stage.registry.get(&format!("/config/inherit.{name}")).await;
    stage.registry.put("/config", json!({"normalize": true, "compatibilityPolicy": "LENIENT"})).await;
    stage.registry.put("/config/inherit.lost", json!({"compatibility": "FULL"})).await;
    stage.apply_all(&[stage.config("config", "FULL"), stage.config("lost", "FULL")]).await;
    stage.apply_schema("schema", V1, json!({"compatibility": "FULL"})).await;
    for ready in [stage.until_config_is("config", "True", "InSync").await, stage.until_version("schema", 1).await] {
        assert_eq!(
            ready.object["status"]["inheritedSettings"],
            json!(["compatibilityPolicy@27c176dd", "normalize@b5bea41b"])
        );
        assert_eq!(
            config(ready.name()).await,
            json!({"compatibilityLevel": "FULL", "normalize": true, "compatibilityPolicy": "LENIENT"})
        );
    }
    let lost = stage.until_config_is("lost", "True", "InSync").await;
    assert!(lost.advice("InheritedSettingsLost").unwrap().contains("compatibilityPolicy, normalize"));
    assert!(lost.message().contains("has no versions"), "{lost}");

    stage
        .registry
        .put("/config", json!({"normalize": false, "compatibilityPolicy": null, "validateFields": true}))
        .await;
    let expected = json!({"compatibilityLevel": "FULL", "normalize": false, "validateFields": true});
    // Wait for the status, not for the registry: a write is counted only once its response has arrived.
    let has_new_copy = |it: &Snapshot| it.object["status"]["inheritedSettings"].to_string().contains("validateFields");
    for (kind, name) in [("SubjectConfig", "config"), ("Schema", "schema")] {
        stage.until(kind, name, "reporting the new copy", TIMEOUT, has_new_copy).await;
        assert_eq!(config(name).await, expected, "of {name}");
    }
    assert_eq!(
        (config("lost").await, stage.world.calls("inherit", "PUT", "/config").await),
        (json!({"compatibilityLevel": "FULL"}), 4)
    );
    stage.end().await;
}

#[tokio::test]
async fn inherited_and_override_metadata_decide_the_compatibility_group() {
    let Some(stage) = Stage::alone("group", &[Feature::Settings]).await else { return };
    stage.watch_for_drift().await;
    let major = |major| json!({"properties": {"major": major}});
    stage.registry.put("/config", json!({"compatibilityGroup": "major", "defaultMetadata": major("1")})).await;
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.registry.put("/config", json!({"overrideMetadata": major("2")})).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn a_first_version_waits_until_the_import_mode_ends() {
    let Some(stage) = Stage::alone("import", &[Feature::PlainModes]).await else { return };
    stage.watch_for_drift().await;
    stage.registry.put("/mode?force=true", json!({"mode": "IMPORT"})).await;
    stage.apply(&stage.schema("orders", V1)).await;
    let blocked = stage.until_schema_is("orders", "False", "RegistryReadOnly").await;
    assert!(blocked.is("Stalled") && blocked.message().contains("IMPORT"), "{blocked}");
    stage.pass_drift_checks().await;
    assert!(stage.writes().await <= 1, "only the first request may discover the mode");
    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());

    stage.registry.put("/mode", json!({"mode": "READWRITE"})).await;
    assert_eq!(stage.until_schema_is("orders", "True", "InSync").await.latest(), Some(1));
    stage.end().await;
}
