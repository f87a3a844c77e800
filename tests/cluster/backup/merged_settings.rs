//! A backup of a Confluent that merges its scopes, and its restore, leave each level in force as it was.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::workspace::Workspace;

use super::support::*;
use crate::fixture::plain::Plain;

const SUBJECTS: [&str; 4] = ["plain", "normalizing", "backward", "unchecked"];

async fn fill(registry: &Plain, global: &str) {
    for subject in SUBJECTS {
        add(registry, subject, subject, "id:int").await;
    }
    registry.put("/config", json!({"compatibility": global, "validateRules": true})).await;
    registry.set_config("normalizing", json!({"normalize": true})).await;
    registry.set_config("backward", json!({"compatibility": "BACKWARD", "normalize": true})).await;
    registry.set_level("unchecked", "NONE").await;
}

async fn in_force(registry: &Plain) -> Vec<Value> {
    let mut all = Vec::new();
    for subject in SUBJECTS {
        all.push(registry.effective_config(subject).await);
    }
    all
}

fn levels(configs: Vec<Value>) -> Vec<Value> {
    configs.into_iter().map(|mut config| config["compatibilityLevel"].take()).collect()
}

#[rstest]
#[tokio::test]
async fn settings_in_force_survive_a_restore(
    #[values("FULL_TRANSITIVE", "BACKWARD", "NONE")] global: &str,
    #[values(Flavour::Confluent84, Flavour::Confluent)] flavour: Flavour,
    #[values("", "--subject *")] part: &str,
) {
    let (_source, source) = started(Flavour::Confluent84).await;
    fill(&source, global).await;
    let workspace = Workspace::new();
    workspace.expect(format!("backup --to {FILE} {} {part}", flags(source.url())).trim_end(), 0, "Backed up").await;
    workspace.expect(&verify(source.url()), 0, "Every id").await;
    let (_target, target) = started(flavour).await;
    if !part.is_empty() {
        target.put("/config", json!({"compatibility": "NONE"})).await;
    }

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 4 versions").await;

    assert_eq!(in_force(&target).await, in_force(&source).await);
    workspace.expect(&verify(target.url()), 0, "Every id").await;
    let again = workspace.expect(&restore(target.url(), ""), 0, "Nothing to restore").await;
    assert!(!again.contains("keeps"), "{again}");
}

#[rstest]
#[tokio::test]
async fn restored_subject_still_follows_the_global_level(#[values("FULL", "BACKWARD")] global: &str) {
    let (_source, source) = started(Flavour::Confluent84).await;
    fill(&source, global).await;
    let (_target, target) = started(Flavour::Confluent84).await;
    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 0, "Restored").await;

    target.put("/config", json!({"compatibility": "FULL_TRANSITIVE"})).await;

    assert_eq!(target.effective_config("normalizing").await["compatibilityLevel"], "FULL_TRANSITIVE");
}

#[tokio::test]
async fn inherited_level_moves_to_a_registry_that_has_no_other_settings() {
    let (_source, source) = started(Flavour::Confluent84).await;
    fill(&source, "FULL").await;
    let (_target, target) = started(Flavour::Redpanda).await;

    back_up(source.url())
        .await
        .expect(&restore(target.url(), "--subject * --apply --accept-loss"), 0, "Restored")
        .await;

    assert_eq!(levels(in_force(&target).await), levels(in_force(&source).await));
}

#[rstest]
#[tokio::test]
async fn global_config_is_kept_beside_that_of_the_scope_above_it(
    #[values(json!({"compatibility": "FULL", "normalize": true}), json!({"compatibility": "BACKWARD"}))] global: Value,
) {
    let (_source, source) = started(Flavour::Confluent84).await;
    fill(&source, "FULL").await;
    source.send(reqwest::Method::DELETE, "/config", None).await.ok();
    source.put("/config", global).await;
    source.set_config(":.__GLOBAL:", json!({"compatibility": "NONE", "validateFields": true})).await;
    let (_target, target) = started(Flavour::Confluent84).await;

    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 0, "Restored").await;

    assert_eq!(in_force(&target).await, in_force(&source).await);
}
