//! Settings under a read-only mode, which makes Confluent reject every change of the config.
//!
//! Most tests have their own context, which stands for any parent scope.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::features::Feature;
use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;

/// A stage that is connected in its own context, and the full subject of its resources named `orders`.
async fn in_context(namespace: &str) -> Option<(Stage<'static>, String)> {
    Stage::in_context(namespace, &[]).await.map(with_subject)
}

/// Like [`in_context`], for a test of settings other than the level.
async fn with_settings(namespace: &str) -> Option<(Stage<'static>, String)> {
    Stage::in_context(namespace, &[Feature::Settings]).await.map(with_subject)
}

fn with_subject(stage: Stage<'static>) -> (Stage<'static>, String) {
    let subject = stage.context() + &stage.subject("orders");
    (stage, subject)
}

async fn converge(stage: &Stage<'_>, fields: Value) {
    stage.apply_config("orders", fields).await;
    let config = stage.until_decided("SubjectConfig", "orders").await;
    assert_eq!(config.reason(), "InSync", "{config}");
}

/// Asserts that a resource reports the mode and sends no further write, and that it is Ready once the mode is lifted.
async fn assert_waits_for_the_mode(stage: &Stage<'_>, kind: &'static str, name: &str, scope: &str) {
    let blocked = stage.until(kind, name, "Stalled", TIMEOUT, |it| it.is("Stalled")).await;
    assert_eq!(blocked.reason(), "RegistryReadOnly", "{blocked}");
    assert!(blocked.message().contains("READWRITE"), "no remedy: {blocked}");
    let writes = stage.writes().await;
    stage.pass_drift_checks().await;
    assert_eq!(stage.writes().await, writes, "a write was repeated");

    stage.registry.set_mode(scope, "READWRITE").await;
    stage.until(kind, name, "Ready", TIMEOUT, |it| it.is("Ready")).await;
}

async fn assert_reset_completes(stage: &Stage<'_>, subject: &str) {
    converge(stage, json!({"mode": "READWRITE", "compatibility": "NONE", "deletionPolicy": "Reset"})).await;

    stage.start_deleting("SubjectConfig", "orders").await;

    until("the mode to be removed", TIMEOUT, async || stage.registry.mode(subject).await.map_or(Ok(()), Err)).await;
    assert_eq!(stage.registry.level(subject).await, None, "the level must be reset while the subject is writable");
    stage.until_gone("SubjectConfig", "orders").await;
}

#[tokio::test]
async fn reset_completes_in_a_read_only_context() {
    let Some((stage, subject)) = in_context("reset-in-context").await else { return };
    stage.registry.set_mode(&stage.context(), "READONLY").await;
    assert_reset_completes(&stage, &subject).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn reset_waits_while_an_undeclared_mode_is_read_only() {
    let Some((stage, subject)) = in_context("reset-waits").await else { return };
    converge(&stage, json!({"compatibility": "NONE", "deletionPolicy": "Reset"})).await;
    stage.registry.set_mode(&stage.context(), "READONLY").await;

    stage.start_deleting("SubjectConfig", "orders").await;

    let blocked = stage.until("SubjectConfig", "orders", "blocked", TIMEOUT, |it| it.state("Ready") == "False").await;
    let writes = stage.writes().await;
    stage.pass_drift_checks().await;
    assert_eq!(stage.writes().await, writes, "a write was repeated: {blocked}");
    assert_eq!(stage.registry.mode(&subject).await, None);

    stage.registry.set_mode(&stage.context(), "READWRITE").await;
    stage.until_gone("SubjectConfig", "orders").await;
    assert_eq!(stage.registry.level(&subject).await, None);
    stage.end_without_vetting().await;
}

#[rstest]
#[case::on_the_subject("frozen-subject", false, "READONLY")]
#[case::inherited("frozen-parent", true, "READONLY_OVERRIDE")]
#[tokio::test]
async fn edited_setting_waits_until_the_read_only_mode_is_lifted(
    #[case] namespace: &str,
    #[case] is_inherited: bool,
    #[case] mode: &str,
) {
    let Some((stage, subject)) = with_settings(namespace).await else { return };
    converge(&stage, json!({"normalize": false})).await;
    let scope = if is_inherited { stage.context() } else { subject.clone() };
    stage.registry.set_mode(&scope, mode).await;

    stage.apply_config("orders", json!({"normalize": true})).await;

    assert_waits_for_the_mode(&stage, "SubjectConfig", "orders", &scope).await;
    assert_eq!(stage.registry.effective_config(&subject).await["normalize"], true);
    stage.end_without_vetting().await;
}

#[rstest]
#[case::beside_a_level("frozen-copy-level", "SubjectConfig", json!({"compatibility": "FULL"}))]
#[case::beside_a_setting("frozen-copy-setting", "SubjectConfig", json!({"normalize": true}))]
#[case::of_a_schema("frozen-copy-schema", "Schema", json!({"compatibility": "FULL", "schema": V1}))]
#[tokio::test]
async fn copy_of_an_inherited_setting_waits_until_the_read_only_mode_is_lifted(
    #[case] namespace: &str,
    #[case] kind: &'static str,
    #[case] mut spec: Value,
) {
    let stage = Stage::in_context(namespace, &[Feature::Settings, Feature::UnmergedScopes]).await;
    let Some((stage, subject)) = stage.map(with_subject) else { return };
    stage.registry.set_config(&stage.context(), json!({"validateFields": false})).await;
    spec["subject"] = json!(stage.subject("orders"));
    stage.apply(&stage.resource(kind, "orders", spec)).await;
    stage.until_all_are_ready(1).await;
    stage.registry.set_mode(&subject, "READONLY").await;

    stage.registry.set_config(&stage.context(), json!({"validateFields": true})).await;

    assert_waits_for_the_mode(&stage, kind, "orders", &subject).await;
    assert_eq!(stage.registry.effective_config(&subject).await["validateFields"], true);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn level_of_a_schema_waits_until_the_read_only_mode_is_lifted() {
    let Some((stage, subject)) = in_context("frozen-schema").await else { return };
    stage.register("orders", V1, 1).await;
    stage.registry.set_mode(&subject, "READONLY").await;

    stage.apply_schema("orders", V1, json!({"compatibility": "FULL"})).await;

    assert_waits_for_the_mode(&stage, "Schema", "orders", &subject).await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn global_setting_waits_until_the_read_only_mode_is_lifted() {
    let Some((stage, subject)) = in_context("frozen-global").await else { return };
    stage.registry.set_mode(&stage.context(), "READONLY").await;

    stage.connect_in_context(json!({"global": {"compatibility": "FULL"}})).await;

    assert_waits_for_the_mode(&stage, "SchemaRegistry", "default", &stage.context()).await;
    assert_eq!(stage.registry.effective_config(&subject).await["compatibilityLevel"], "FULL");
    stage.end_without_vetting().await;
}

#[rstest]
#[case::setting("declared-frozen-setting", "FULL", true)]
#[case::level("declared-frozen-level", "FORWARD", false)]
#[tokio::test]
async fn read_only_subject_config_can_be_edited_by_switching_to_readwrite_first(
    #[case] namespace: &str,
    #[case] level: &str,
    #[case] normalize: bool,
) {
    let Some((stage, subject)) = with_settings(namespace).await else { return };
    converge(&stage, json!({"mode": "READONLY", "compatibility": "FULL", "normalize": false})).await;

    let edited = |mode| json!({"mode": mode, "compatibility": level, "normalize": normalize});
    let writes = stage.writes().await;
    stage.apply_config("orders", edited("READONLY")).await;
    let blocked = stage.until_config_is("orders", "False", "RegistryReadOnly").await;
    assert!(blocked.message().contains("set mode: READWRITE"), "{blocked}");
    assert_eq!(stage.writes().await, writes, "the subject must not be opened to other clients");

    converge(&stage, edited("READWRITE")).await;
    converge(&stage, edited("READONLY")).await;

    let expected = json!({"compatibilityLevel": level, "normalize": normalize});
    assert_eq!(stage.registry.effective_config(&subject).await, expected);
    assert_eq!(stage.registry.mode(&subject).await.as_deref(), Some("READONLY"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn read_only_global_settings_can_be_edited_by_switching_to_readwrite_first() {
    let Some((stage, subject)) = in_context("declared-frozen-global").await else { return };
    for (mode, level, reason, in_force) in [
        ("READONLY", "FULL", "Connected", "FULL"),
        ("READONLY", "FORWARD", "RegistryReadOnly", "FULL"),
        ("READWRITE", "FORWARD", "Connected", "FORWARD"),
        ("READONLY", "FORWARD", "Connected", "FORWARD"),
    ] {
        stage.connect_in_context(json!({"global": {"mode": mode, "compatibility": level}})).await;

        let registry = stage.until_decided("SchemaRegistry", "default").await;
        assert_eq!(registry.reason(), reason, "{registry}");
        assert_eq!(stage.registry.effective_config(&subject).await["compatibilityLevel"], in_force);
        assert_eq!(stage.registry.mode(&stage.context()).await.as_deref(), Some(mode));
    }
    stage.end_without_vetting().await;
}

mod whole_registry {
    use super::*;

    #[tokio::test]
    async fn reset_completes_in_a_read_only_registry() {
        let Some(stage) = Stage::alone("reset-in-registry", &[Feature::PlainModes]).await else { return };
        stage.registry.put("/mode", json!({"mode": "READONLY"})).await;
        assert_reset_completes(&stage, &stage.subject("orders")).await;
        stage.end_without_vetting().await;
    }
}
