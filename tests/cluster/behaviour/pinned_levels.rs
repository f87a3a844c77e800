//! A level that an earlier SubjectConfig copied from the parent scope is kept, and reported once it differs.

use serde_json::json;
use test_support::harness::TIMEOUT;

use crate::fixture::features::Feature;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

/// A stage in its own context. Only a registry with settings other than the level needs copies of inherited ones.
async fn with_settings(namespace: &str) -> Option<Stage<'static>> {
    Stage::in_context(namespace, &[Feature::Settings]).await
}

/// Leaves the subject `orders` with a copy of its parent's level, and deletes the resource that recorded the copy.
async fn leave_a_copy(stage: &Stage<'_>) {
    stage.apply_config("orders", json!({"normalize": true})).await;
    assert_eq!(stage.until_config_is("orders", "True", "InSync").await.advice("LevelPinned"), None);
    stage.delete("SubjectConfig", "orders").await;
}

async fn assert_pinned_at_none(stage: &Stage<'_>, subject: &str) {
    let is_advised = |it: &Snapshot| it.is("Ready") && it.advice("LevelPinned").is_some();
    let config = stage.until("SubjectConfig", "orders", "advised", TIMEOUT, is_advised).await;
    assert!(config.advice("LevelPinned").is_some_and(|advice| advice.contains("NONE")), "{config}");
    assert_eq!(config.text("/status/compatibility/level"), "NONE");
    assert_eq!(stage.registry.level(subject).await.as_deref(), Some("NONE"));
}

#[tokio::test]
async fn a_recreated_config_reports_a_level_that_differs_from_its_context() {
    let Some(stage) = Stage::in_context("pinned-context", &[Feature::Settings, Feature::UnmergedScopes]).await else {
        return;
    };
    stage.registry.set_level(&stage.context(), "NONE").await;
    leave_a_copy(&stage).await;
    stage.registry.set_level(&stage.context(), "FULL_TRANSITIVE").await;
    let writes = stage.writes().await;

    stage.apply_config("orders", json!({"normalize": true})).await;

    assert_pinned_at_none(&stage, &(stage.context() + &stage.subject("orders"))).await;
    assert_eq!(stage.writes().await, writes);

    // Declaring the level is one way to end the advice.
    stage.apply_config("orders", json!({"normalize": true, "compatibility": "NONE"})).await;
    assert_eq!(stage.until_config_is("orders", "True", "InSync").await.advice("LevelPinned"), None);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn an_adopted_level_is_neither_loosened_with_its_parent_nor_reset() {
    let Some(stage) = with_settings("pinned-by-hand").await else { return };
    let subject = stage.context() + &stage.subject("orders");
    stage.registry.set_level(&stage.context(), "FULL").await;
    stage.registry.set_config(&subject, json!({"compatibility": "FULL", "normalize": true})).await;
    stage.apply_config("orders", json!({"normalize": true, "deletionPolicy": "Reset"})).await;
    stage.until_config_is("orders", "True", "InSync").await;

    stage.registry.set_level(&stage.context(), "NONE").await;

    let has_changed =
        |it: &Snapshot| it.advice("LevelPinned").is_some() || it.text("/status/compatibility/level") != "FULL";
    stage.until("SubjectConfig", "orders", "to notice", TIMEOUT, has_changed).await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));
    stage.delete("SubjectConfig", "orders").await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn copied_level_still_follows_its_parent_after_the_spec_is_emptied() {
    let Some(stage) = with_settings("copy-follows").await else { return };
    for spec in [json!({"normalize": true}), json!({})] {
        stage.apply_config("orders", spec).await;
        stage.until_config_is("orders", "True", "InSync").await;
    }

    stage.registry.set_level(&stage.context(), "FULL").await;

    stage
        .until("SubjectConfig", "orders", "to follow", TIMEOUT, |it| it.text("/status/compatibility/level") == "FULL")
        .await;
    stage.end_without_vetting().await;
}

mod whole_registry {
    use super::*;

    #[tokio::test]
    async fn a_recreated_config_reports_its_level_once_the_global_one_changes() {
        let Some(stage) = Stage::alone("pinned-global", &[Feature::Settings, Feature::UnmergedScopes]).await else {
            return;
        };
        stage.registry.put("/config", json!({"compatibility": "NONE"})).await;
        stage.watch_for_drift().await;
        leave_a_copy(&stage).await;
        let writes = stage.writes().await;
        stage.apply_config("orders", json!({"normalize": true})).await;
        assert_eq!(stage.until_config_is("orders", "True", "InSync").await.advice("LevelPinned"), None);
        assert_eq!(stage.writes().await, writes);

        stage.registry.put("/config", json!({"compatibility": "FULL_TRANSITIVE"})).await;

        assert_pinned_at_none(&stage, &stage.subject("orders")).await;
        assert_eq!(stage.writes().await, writes);
        stage.end_without_vetting().await;
    }
}
