//! Declaring a setting changes no other effective setting, whichever scope it is inherited from.

use reqwest::Method;
use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;

/// Confluent's scope above the global one and above every context.
const GLOBAL_CONTEXT: &str = ":.__GLOBAL:";

/// A registry whose global scope has no config or mode that would hide those of [`GLOBAL_CONTEXT`].
async fn without_global_settings(namespace: &str) -> Option<Stage<'static>> {
    let stage = Stage::alone(namespace, &[Feature::GlobalContext]).await?;
    for path in ["/mode", "/config"] {
        stage.registry.send(Method::DELETE, path, None).await.ok();
    }
    stage.watch_for_drift().await;
    Some(stage)
}

async fn under_strict_settings(namespace: &str) -> Option<Stage<'static>> {
    let stage = without_global_settings(namespace).await?;
    stage
        .registry
        .set_config(GLOBAL_CONTEXT, json!({"compatibility": "FULL_TRANSITIVE", "validateFields": true}))
        .await;
    Some(stage)
}

async fn declare_global(stage: &Stage<'_>, global: Value) {
    stage.connect(json!({"global": global, "driftCheckSeconds": 5})).await;
    stage.until_registry_is("default", "True", "Connected").await;
}

#[tokio::test]
async fn a_global_setting_keeps_the_inherited_level_and_settings() {
    let Some(stage) = under_strict_settings("inherit-normalize").await else { return };
    let subject = stage.subject("orders");
    stage.register("orders", WITH_CURRENCY, 1).await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;

    declare_global(&stage, json!({"normalize": true})).await;

    let expected = json!({"compatibilityLevel": "FULL_TRANSITIVE", "normalize": true, "validateFields": true});
    assert_eq!(stage.registry.effective_config(&subject).await, expected);
    assert_eq!(stage.recheck("orders").await.reason(), "Incompatible");
    assert_eq!(stage.registry.versions(&subject).await, [1]);
    stage.end().await;
}

/// `GET /config` shows BACKWARD for a global scope without a config, whatever it inherits.
#[rstest]
#[case::stricter_than_the_default("FULL")]
#[case::equal_to_the_default("BACKWARD")]
#[tokio::test]
async fn a_global_level_is_written_and_keeps_the_inherited_settings(#[case] level: &str) {
    let Some(stage) = under_strict_settings(&format!("inherit-{}", level.to_lowercase())).await else { return };

    declare_global(&stage, json!({"compatibility": level})).await;

    let effective = stage.registry.effective_config(&stage.subject("orders")).await;
    assert_eq!(effective, json!({"compatibilityLevel": level, "validateFields": true}));
    stage.end().await;
}

#[tokio::test]
async fn declared_global_backward_level_stays_when_the_inherited_level_is_loosened() {
    let Some(stage) = without_global_settings("inherit-loosened").await else { return };
    declare_global(&stage, json!({"compatibility": "BACKWARD"})).await;

    stage.registry.set_level(GLOBAL_CONTEXT, "NONE").await;

    until("the declared level to be in force", TIMEOUT, async || {
        let effective = stage.registry.effective_config(&stage.subject("orders")).await;
        (effective["compatibilityLevel"] == "BACKWARD").then_some(()).ok_or(effective)
    })
    .await;
    stage.end().await;
}

/// `GET /mode` shows READWRITE for a global scope without a mode, whatever it inherits.
#[tokio::test]
async fn global_readwrite_mode_is_written_to_override_an_inherited_read_only_mode() {
    let Some(stage) = without_global_settings("inherit-mode").await else { return };
    stage.registry.set_mode(GLOBAL_CONTEXT, "READONLY").await;

    declare_global(&stage, json!({"mode": "READWRITE"})).await;

    assert_eq!(stage.registry.get("/mode?defaultToGlobal=true").await["mode"], "READWRITE");
    stage.register("orders", V1, 1).await;
    stage.end().await;
}

#[tokio::test]
async fn subjects_and_contexts_keep_the_settings_of_the_global_context() {
    let Some(stage) = under_strict_settings("inherit-scopes").await else { return };
    let with_setting = json!({"compatibilityLevel": "FULL_TRANSITIVE", "normalize": true, "validateFields": true});
    let with_level = json!({"compatibilityLevel": "BACKWARD", "validateFields": true});

    stage.apply_config("setting", json!({"normalize": true})).await;
    stage.apply_config("level", json!({"compatibility": "BACKWARD"})).await;
    stage.apply_schema("schema", V1, json!({"compatibility": "BACKWARD"})).await;
    stage.until_all_are_ready(3).await;
    for (name, expected) in [("setting", &with_setting), ("level", &with_level), ("schema", &with_level)] {
        assert_eq!(&stage.registry.effective_config(&stage.subject(name)).await, expected, "{name}");
    }

    for (context, global, expected) in [
        ("inherit-setting", json!({"normalize": true}), with_setting),
        ("inherit-level", json!({"compatibility": "BACKWARD"}), with_level),
    ] {
        let spec = json!({"urls": [stage.registry.url()], "context": context, "global": global});
        stage.apply(&stage.resource("SchemaRegistry", context, spec)).await;
        stage.until_registry_is(context, "True", "Connected").await;
        assert_eq!(stage.registry.effective_config(&format!(":.{context}:orders")).await, expected, "{context}");
    }
    stage.end_without_vetting().await;
}
