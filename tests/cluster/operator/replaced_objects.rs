//! A GitOps tool that replaces or recreates a resource neither deletes its subject nor disables its deletion policy.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::NEVER;
use crate::fixture::world::shared;

#[rstest]
#[case::argo_cd("forced-argo", json!({"annotations": {"argocd.argoproj.io/sync-options": "Force=true,Replace=true"}}))]
#[case::flux("forced-flux", json!({"labels": {"kustomize.toolkit.fluxcd.io/force": "enabled"}}))]
#[tokio::test]
async fn schema_with_a_force_mark_keeps_its_subject_until_it_is_deleted_without_one(
    #[case] namespace: &str,
    #[case] metadata: Value,
) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    let subject = stage.subject("orders");
    let schema = with_spec(stage.schema("orders", V1), json!({"deletionPolicy": "HardDelete"}));
    stage.apply(&schema).await;
    stage.until_version("orders", 1).await;
    stage.patch("Schema", "orders", json!({"metadata": metadata})).await;

    stage.delete("Schema", "orders").await;

    assert!(fake.backup().is_live(&subject), "the subject was deleted");
    let event = stage.until_event("Schema", "orders", "Warning LeftInRegistry").await;
    assert!(event.contains("apply the Schema without that setting, and delete it again"), "{event}");

    stage.apply(&schema).await;
    stage.until_version("orders", 1).await;
    stage.delete("Schema", "orders").await;

    assert!(!fake.backup().exists(&subject), "{:?}", stage.events("Schema", "orders").await);
    stage.end_without_vetting().await;
}

#[rstest]
#[case::schema("replaced-schema", "Schema")]
#[case::config("replaced-config", "SubjectConfig")]
#[tokio::test]
async fn finalizer_returns_after_a_replace_that_changes_nothing_else(#[case] namespace: &str, #[case] kind: &str) {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
    // A drift check would restore the finalizer too.
    stage.connect_and_wait(json!({"driftCheckSeconds": NEVER.as_secs()})).await;
    if kind == "Schema" {
        stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
        stage.until_version("orders", 1).await;
    } else {
        stage.registry.register(&stage.subject("orders"), "AVRO", V1).await.ok();
        stage.apply_config("orders", json!({"compatibility": "NONE", "deletionPolicy": "Reset"})).await;
        stage.until_config_is_at_rest("orders").await;
    }

    // Twice, because a reconcile that was still queued could restore it once.
    for _ in 0..2 {
        stage.patch(kind, "orders", json!({"metadata": {"finalizers": null}})).await;

        until("the finalizer to return", TIMEOUT, async || {
            let metadata = stage.api(kind).get("orders").await.expect("it exists").metadata;
            assert_eq!(metadata.generation, Some(1));
            metadata.finalizers.ok_or("it has none")
        })
        .await;
    }
    stage.end_without_vetting().await;
}
