//! The engine's verdict binds only on releases whose rules were compared. Losses are rejected on all.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Deployment, Fake, Flavour};
use test_support::harness::workspace::record;

use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

/// The fake accepts every change of a JSON Schema.
async fn connected(name: &str, release: [u32; 3]) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.deploy(Deployment::of_release(release));
    let [major, minor, patch] = release;
    let stage = Stage::bare(shared().await, &format!("{name}-{major}-{minor}-{patch}"), &fake.url()).await;
    stage.connect(json!({})).await;
    (stage, fake)
}

/// Registers one JSON Schema, changes it, and returns the reason of `Ready`.
async fn reason_for_change(stage: &Stage<'_>, old: &str, new: &str) -> String {
    stage.apply_schema("orders", old, json!({"schemaType": "JSON"})).await;
    stage.until_version("orders", 1).await;
    stage.apply_schema("orders", new, json!({"schemaType": "JSON"})).await;
    stage.until_decided("Schema", "orders").await.reason().to_owned()
}

#[rstest]
#[case::compared([8, 4, 2], "RefusedByEngine")]
#[case::between_two_profiles([8, 3, 2], "InSync")]
#[case::later_patch([8, 4, 3], "InSync")]
#[case::later_minor([8, 5, 0], "InSync")]
#[tokio::test]
async fn engine_overrules_the_registry_only_on_a_compared_release(#[case] release: [u32; 3], #[case] expected: &str) {
    let (stage, _fake) = connected("overrules", release).await;

    // Only a record with an undeclared property fails, so this is no loss.
    let with_property = r#"{"type":"object","properties":{"a":{"type":"string"}}}"#;
    let reason = reason_for_change(&stage, r#"{"type":"object"}"#, with_property).await;

    assert_eq!(reason, expected);
    stage.end().await;
}

#[rstest]
#[case::accepts_it([8, 4, 2], "InSync")]
#[case::rejects_it([8, 3, 1], "RefusedByEngine")]
#[tokio::test]
async fn constant_that_becomes_a_wider_enum_gets_the_verdict_of_its_release(
    #[case] release: [u32; 3],
    #[case] expected: &str,
) {
    let (stage, _fake) = connected("wider-enum", release).await;

    assert_eq!(reason_for_change(&stage, r#"{"const":"a"}"#, r#"{"enum":["a","b"]}"#).await, expected);
    stage.end().await;
}

#[tokio::test]
async fn loss_is_rejected_on_a_release_that_was_not_compared() {
    let (stage, _fake) = connected("loss", [8, 5, 0]).await;
    stage.register("orders", &record("Order", r#"user_id:string="""#), 1).await;

    stage.apply(&stage.schema("orders", &record("Order", r#"userId:string="""#))).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "LosesData");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

fn list(next: &str) -> String {
    format!(r#"{{"type":"record","name":"R","fields":[{{"name":"next","type":{next}}}]}}"#)
}

#[tokio::test]
async fn registered_record_without_a_finite_value_can_be_corrected_after_an_upgrade_of_the_registry() {
    let (stage, fake) = connected("endless", [8, 3, 1]).await;
    stage.register("orders", &list(r#""R""#), 1).await;

    fake.deploy(Deployment::of_release([8, 4, 2]));

    stage.register("orders", &list(r#"["null","R"]"#), 2).await;
    stage.end().await;
}

#[tokio::test]
async fn registered_record_without_a_finite_value_is_ready_on_a_release_that_refuses_it() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "endless-adopted", &fake.url()).await;
    stage.registry.register(&stage.subject("orders"), "AVRO", &list(r#""R""#)).await.ok();
    fake.deploy(Deployment::of_release([8, 4, 2]));
    stage.connect(json!({})).await;

    stage.apply(&stage.schema("orders", &list(r#""R""#))).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "InSync");
    stage.register("orders", &list(r#"["null","R"]"#), 2).await;
    stage.end().await;
}
