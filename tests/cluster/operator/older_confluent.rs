//! The operator does not rely on fixes that an older Confluent release lacks.

use serde_json::json;
use test_support::fake::{Deployment, Fake, Flavour};

use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

async fn connected(namespace: &str, release: [u32; 3]) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.deploy(Deployment::of_release(release));
    let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
    stage.connect(json!({})).await;
    (stage, fake)
}

#[tokio::test]
async fn a_release_whose_rollback_breaks_lookups_is_not_rolled_back() {
    let (stage, _fake) = connected("no-rollback", [7, 8, 1]).await;
    stage.register("orders", V1, 1).await;
    stage.register("orders", WITH_COUPON, 2).await;

    stage.apply(&stage.schema("orders", V1)).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "EarlierVersion");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    stage.end().await;
}

/// Another client's setting rules out deleting the config, so the reset sends null, which this release ignores.
#[tokio::test]
async fn a_reset_that_is_partly_ignored_is_reported_and_releases_the_resource() {
    let (stage, _fake) = connected("ignored-reset", [7, 9, 1]).await;
    let subject = stage.subject("orders");
    stage.apply_config("orders", json!({"compatibility": "FULL", "normalize": true, "deletionPolicy": "Reset"})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.registry.set_config(&subject, json!({"validateFields": true})).await;

    stage.delete("SubjectConfig", "orders").await;

    let event = stage.until_event("SubjectConfig", "orders", "Warning LeftInRegistry").await;
    assert!(event.contains("accepted the reset but kept normalize,"), "{event}");
    let left = json!({"compatibilityLevel": "BACKWARD", "normalize": true, "validateFields": true});
    assert_eq!(stage.registry.effective_config(&subject).await, left);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn alias_and_group_are_removed_although_null_is_ignored() {
    let (stage, _fake) = connected("ignored-null", [7, 6, 1]).await;
    for (alias, group) in [("elsewhere", "major"), ("", "")] {
        stage.apply_config("orders", json!({"alias": alias, "compatibilityGroup": group})).await;
        assert_eq!(stage.until_decided("SubjectConfig", "orders").await.reason(), "InSync");
    }

    let config = stage.registry.effective_config(&stage.subject("orders")).await;
    assert_eq!(config, json!({"compatibilityLevel": "BACKWARD"}));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn lookup_miss_is_not_taken_for_an_invalid_schema_because_another_context_exists() {
    let (stage, _fake) = connected("lookup-miss", [7, 6, 1]).await;
    stage.registry.register(":.other:anything", "AVRO", V1).await.ok();
    let money = stage.subject("money");
    stage.registry.register(&money, "JSON", r#"{"type":"integer"}"#).await.ok();
    let spec = json!({"schemaType": "JSON", "references": [{"name": "money.json", "subject": money, "version": 1}]});
    stage.apply_schema("orders", r#"{"type":"object","properties":{"a":{"$ref":"money.json"}}}"#, spec.clone()).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", r#"{"properties":{"a":{"$ref":"money.json"}},"type":"object"}"#, spec).await;

    let orders = stage.until_version("orders", 1).await;
    assert!(orders.advice("NotFindable").is_some(), "{orders}");
    stage.end_without_vetting().await;
}
