//! The settings of a SubjectConfig besides its level, and `spec.global`.

use serde_json::{Value, json};

use super::fake::Flavour;
use super::orders::V1;
use super::stage::{Stage, with_spec};
use super::world::TIMEOUT;
use crate::harness::until;

async fn configure(stage: &Stage<'_>, subject: &str, spec: Value) {
    stage.apply(&stage.resource("SubjectConfig", subject, spec)).await;
}

#[tokio::test]
async fn every_setting_is_written_restored_and_reset() {
    let (stage, fake) = Stage::with_fake("config-all", Flavour::Confluent).await;
    let get = |route: &str| fake.behind("GET", &format!("/{route}/config-all"), Value::Null);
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
    assert_eq!((get("config").value(), get("mode").value()), (expected.clone(), json!({"mode": "READONLY"})));

    stage
        .patch("SubjectConfig", "config-all", json!({"spec": {"mode": "READWRITE", "compatibility": "FORWARD"}}))
        .await;
    stage.until_config_is("config-all", "True", "InSync").await;
    expected["compatibilityLevel"] = json!("FORWARD");
    assert_eq!(fake.behind("PUT", "/config/config-all", json!({"normalize": false})).status, 200);
    until("the setting to be restored", TIMEOUT, async || {
        (get("config").value() == expected).then_some(()).ok_or("it differs")
    })
    .await;

    stage.delete("SubjectConfig", "config-all").await;
    assert_eq!((get("config").status, get("mode").status), (404, 404));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn an_ignored_setting_is_reported_and_sent_once() {
    let (stage, fake) = Stage::with_fake("config-ignored", Flavour::Confluent).await;
    let rules =
        json!({"domainRules": [{"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]});
    configure(&stage, "config-ignored", json!({"normalize": true, "defaultRuleSet": rules, "overrideRuleSet": rules}))
        .await;
    stage.until_message("SubjectConfig", "config-ignored", "ignores defaultRuleSet, overrideRuleSet").await;
    assert_eq!(fake.count("PUT /config/{}"), 1);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn apicurio_keeps_the_level_reports_the_rest_and_resets() {
    let stage = Stage::new("config-apicurio").await;
    stage.register("orders", V1, 1).await;
    stage
        .apply(&with_spec(
            stage.config("orders", "FORWARD"),
            json!({"compatibilityPolicy": "LENIENT", "deletionPolicy": "Reset"}),
        ))
        .await;
    stage.until_message("SubjectConfig", "orders", "ignores compatibilityPolicy").await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "FORWARD");
    stage.delete("SubjectConfig", "orders").await;
    assert_ne!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FORWARD"));
    stage.end().await;
}

#[tokio::test]
async fn an_alias_never_hides_versions() {
    let (stage, fake) = Stage::with_fake("config-alias", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    configure(&stage, "config-alias", json!({"alias": stage.subject("orders")})).await;
    configure(&stage, &stage.subject("orders"), json!({"alias": "elsewhere"})).await;
    stage.until_config_is("config-alias", "True", "InSync").await;
    stage.until_config_is(&stage.subject("orders"), "False", "InvalidSubject").await;
    assert_eq!(stage.registry.versions("config-alias").await, [1]);
    configure(&stage, "config-alias", json!({"alias": ""})).await;
    stage.until_config_is("config-alias", "True", "InSync").await;
    assert_eq!(fake.behind("GET", "/subjects/config-alias/versions", Value::Null).status, 404);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_setting_without_a_level_keeps_the_declared_global_one() {
    let (stage, fake) = Stage::with_fake("config-global", Flavour::Confluent).await;
    stage.connect(json!({"identity": "config-global", "global": {"compatibility": "FULL", "normalize": true}})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    assert_eq!(
        fake.behind("GET", "/config", Value::Null).value(),
        json!({"compatibilityLevel": "FULL", "normalize": true})
    );
    configure(&stage, "a", json!({"validateFields": true})).await;
    stage.until_config_is("a", "True", "InSync").await;
    let expected = json!({"compatibilityLevel": "FULL", "normalize": true, "validateFields": true});
    assert_eq!(fake.behind("GET", "/config/a", Value::Null).value(), expected);
    stage.end_without_vetting().await;
}
