//! The operator loosens a level only if a resource asks for that, and says so.

use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::TIMEOUT;

use super::removed_settings::Levels;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::timings::{BRIEF, NEVER};
use crate::fixture::world::shared;

async fn started(namespace: &str) -> Levels<'static> {
    Levels::new(shared().await, namespace, Flavour::Confluent, false).await
}

#[tokio::test]
async fn drifted_schema_puts_its_level_back_with_an_event() {
    let levels = started("level-drifted").await;
    let Levels { stage, fake, subject, .. } = &levels;
    levels.declare("schema", Some("FULL")).await;
    levels.until_level("FULL").await;
    stage.registry.register(subject, "AVRO", WITH_COUPON).await.ok();
    stage.until_schema_is("orders", "False", "Drifted").await;

    fake.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": "NONE"}));

    let event = stage.until_event("Schema", "orders", "Normal LevelPutBack").await;
    assert!(event.contains("changed to NONE; restored the declared level FULL"), "{event}");
    assert_eq!(levels.level().await, "FULL");
    stage.until_schema_is("orders", "False", "Drifted").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn new_schema_that_lowers_the_level_of_its_subject_names_both() {
    let levels = started("level-adopted").await;
    let stage = &levels.stage;
    levels.fake.store_verbatim(&stage.subject("payments"), "AVRO", V1);
    stage.registry.set_level(&stage.subject("payments"), "FULL_TRANSITIVE").await;

    stage.apply_schema("payments", V1, json!({"compatibility": "BACKWARD"})).await;

    let event = stage.until_event("Schema", "payments", "Warning LevelLoosened").await;
    assert!(event.contains("from FULL_TRANSITIVE to BACKWARD"), "{event}");
    levels.stage.end().await;
}

#[tokio::test]
async fn entry_does_not_loosen_while_a_subject_config_is_renamed() {
    let levels = started("level-renamed").await;
    let Levels { stage, subject, .. } = &levels;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    levels.declare("entry", Some("NONE")).await;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.retime(&[("SubjectConfig", "orders")], |timings| timings.grace = NEVER).await;
    stage.set_timings(|timings| timings.grace = BRIEF);

    stage.delete("SubjectConfig", "orders").await;
    stage.pass_drift_checks().await;
    stage.pass_drift_checks().await;
    stage
        .apply(&stage.resource("SubjectConfig", "renamed", json!({"subject": subject, "compatibility": "FULL"})))
        .await;

    stage.until_config_is("renamed", "True", "InSync").await;
    assert_eq!(stage.registry.versions(subject).await, [1]);
    assert!(stage.all_events().await.iter().all(|event| !event.contains("Loosened")));
    levels.stage.end().await;
}

#[tokio::test]
async fn entry_does_not_loosen_below_the_level_of_a_schema() {
    let levels = started("level-below-schema").await;
    levels.declare("schema", Some("FULL")).await;
    levels.until_level("FULL").await;

    levels.declare("entry", Some("NONE")).await;

    let is_applied = |registry: &Snapshot| registry.is("LevelsApplied");
    levels.stage.until("SchemaRegistry", "default", "applied", TIMEOUT, is_applied).await;
    assert_eq!(levels.level().await, "FULL");
    levels.stage.end().await;
}

#[tokio::test]
async fn entry_says_that_a_subject_is_stricter_and_that_it_put_a_level_back() {
    let levels = started("level-entry-messages").await;
    let Levels { stage, subject, .. } = &levels;
    stage.registry.set_level(subject, "FULL_TRANSITIVE").await;
    levels.connect(json!({"levels": [{"subjects": ["*"], "compatibility": "FULL"}]})).await;
    let event = stage.until_event("SchemaRegistry", "default", "Normal LevelsApplied").await;
    assert!(event.contains("is stricter than its entry"), "{event}");

    stage.registry.set_level(subject, "NONE").await;

    let event = stage.until_event("SchemaRegistry", "default", "Normal LevelPutBack").await;
    assert!(event.contains("from NONE to FULL"), "{event}");
    levels.stage.end().await;
}

#[tokio::test]
async fn new_subject_takes_another_direction_without_a_warning() {
    let levels = started("level-forward").await;
    let stage = &levels.stage;

    stage.apply_schema("payments", V1, json!({"compatibility": "FORWARD"})).await;
    stage.until_schema_is("payments", "True", "InSync").await;
    stage.apply_schema("payments", V1, json!({"compatibility": "NONE"})).await;
    stage.until_schema_is("payments", "True", "InSync").await;

    stage.until_event("Schema", "payments", "Warning LevelLoosened").await;
    let events = stage.events("Schema", "payments").await;
    assert!(!events.iter().any(|event| event.contains("from BACKWARD to FORWARD")), "{events:?}");
    levels.stage.end().await;
}
