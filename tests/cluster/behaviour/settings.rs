//! The settings of a SubjectConfig besides its level.

use reqwest::Method;
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::features::Feature;
use crate::fixture::orders::V1;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};

pub async fn configure(stage: &Stage<'_>, subject: &str, spec: Value) {
    stage.apply(&stage.resource("SubjectConfig", subject, spec)).await;
}

#[tokio::test]
async fn every_setting_is_written_restored_and_reset() {
    let Some(stage) = Stage::with("config-all", Feature::CompatibilityPolicy).await else { return };
    stage.watch_for_drift().await;
    let get = async |route: &str| stage.registry.send(Method::GET, &format!("/{route}/config-all"), None).await;
    let settings = json!({
        "normalize": true, "compatibilityGroup": "major", "compatibilityPolicy": "LENIENT", "validateFields": true,
        "validateRules": false, "defaultMetadata": {"properties": {"a": "1"}}, "overrideMetadata": {"properties": {"b": "2"}},
    });
    let config = stage.resource("SubjectConfig", "config-all", settings.clone());
    stage
        .apply(&with_spec(config, json!({"compatibility": "FULL", "mode": "READONLY", "deletionPolicy": "Reset"})))
        .await;
    stage.until_config_is("config-all", "True", "InSync").await;
    let mut expected = settings;
    expected["compatibilityLevel"] = json!("FULL");
    assert_eq!((get("config").await.body, get("mode").await.body), (expected.clone(), json!({"mode": "READONLY"})));

    stage
        .patch("SubjectConfig", "config-all", json!({"spec": {"mode": "READWRITE", "compatibility": "FORWARD"}}))
        .await;
    stage.until_config_is("config-all", "True", "InSync").await;
    expected["compatibilityLevel"] = json!("FORWARD");
    stage.registry.put("/config/config-all", json!({"normalize": false})).await;
    until("the setting to be restored", TIMEOUT, async || {
        (get("config").await.body == expected).then_some(()).ok_or("it differs")
    })
    .await;

    stage.delete("SubjectConfig", "config-all").await;
    assert_eq!((get("config").await.status, get("mode").await.status), (404, 404));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn rule_settings_are_stored_or_reported_and_sent_once() {
    let Some(stage) = Stage::with("config-ignored", Feature::Settings).await else { return };
    stage.watch_for_drift().await;
    let rules =
        json!({"domainRules": [{"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]});
    configure(&stage, "config-ignored", json!({"normalize": true, "defaultRuleSet": rules, "overrideRuleSet": rules}))
        .await;
    let is_done = |it: &Snapshot| it.is("Ready") || it.is("Stalled");
    let config = stage.until("SubjectConfig", "config-ignored", "done", TIMEOUT, is_done).await;
    let is_dropped = stage.registry.get("/config/config-ignored").await["defaultRuleSet"].is_null();
    assert_eq!(config.message().contains("ignores defaultRuleSet, overrideRuleSet"), is_dropped, "{config}");
    assert_eq!(stage.writes().await, 1);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn level_is_set_and_reset_even_if_another_setting_is_unsupported() {
    let stage = Stage::new("config-partial").await;
    stage.register("orders", V1, 1).await;
    stage
        .apply(&with_spec(
            stage.config("orders", "FORWARD"),
            json!({"compatibilityPolicy": "LENIENT", "deletionPolicy": "Reset"}),
        ))
        .await;
    let is_done = |it: &Snapshot| it.is("Ready") || it.is("Stalled");
    let config = stage.until("SubjectConfig", "orders", "done", TIMEOUT, is_done).await;
    let is_dropped = stage.registry.get("/config/config-partial.orders").await["compatibilityPolicy"].is_null();
    assert_eq!(config.message().contains("ignores compatibilityPolicy"), is_dropped, "{config}");
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "FORWARD");
    stage.delete("SubjectConfig", "orders").await;
    assert_ne!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FORWARD"));
    stage.end().await;
}

#[tokio::test]
async fn an_alias_never_hides_versions() {
    let Some(stage) = Stage::with("config-alias", Feature::Settings).await else { return };
    stage.watch_for_drift().await;
    stage.register("orders", V1, 1).await;
    configure(&stage, "config-alias", json!({"alias": stage.subject("orders")})).await;
    configure(&stage, &stage.subject("orders"), json!({"alias": "elsewhere"})).await;
    stage.until_config_is("config-alias", "True", "InSync").await;
    stage.until_config_is(&stage.subject("orders"), "False", "InvalidSubject").await;
    assert_eq!(stage.registry.versions("config-alias").await, [1]);
    configure(&stage, "config-alias", json!({"alias": ""})).await;
    stage.until_config_is("config-alias", "True", "InSync").await;
    assert!(stage.registry.versions("config-alias").await.is_empty());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn subject_that_is_an_alias_or_a_bare_context_is_rejected_before_any_write() {
    let Some(stage) = Stage::with("alias", Feature::Settings).await else { return };
    stage.watch_for_drift().await;
    stage.registry.put("/config/alias.orders", json!({"alias": "target"})).await;
    let context = with_spec(stage.config("context", "NONE"), json!({"subject": ":.shop:"}));
    stage.apply_all(&[stage.schema("orders", V1), stage.config("orders", "FULL"), context]).await;
    assert!(stage.until_schema_is("orders", "False", "InvalidSubject").await.message().contains("alias of \"target\""));
    stage.until_config_is("orders", "False", "InvalidSubject").await;
    stage.until_config_is("context", "False", "InvalidSubject").await;
    assert_eq!(stage.writes().await, 0);
    stage.end().await;
}

#[tokio::test]
async fn reordered_protobuf_fields_get_advice_for_producers() {
    let Some(stage) = Stage::with("reordered", Feature::Settings).await else { return };
    stage.watch_for_drift().await;
    for (fields, is_advised) in [("string a = 1; string b = 2;", false), ("string b = 2; string a = 1;", true)] {
        let text = format!(r#"syntax = "proto3"; message M {{ {fields} }}"#);
        stage.apply_schema("m", &text, json!({"schemaType": "PROTOBUF"})).await;
        assert_eq!(stage.until_version("m", 1).await.advice("NotNormalized").is_some(), is_advised);
    }
    stage.end_without_vetting().await;
}
