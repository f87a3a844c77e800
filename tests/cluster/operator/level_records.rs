//! What becomes of a temporary level beside other settings and resources, and without the operator.

use rstest::rstest;
use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::TIMEOUT;

use super::removed_settings::Levels;
use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::NEVER;
use crate::fixture::world::{World, shared};

async fn with_resets(namespace: &str) -> Levels<'static> {
    Levels::new(shared().await, namespace, Flavour::Confluent, true).await
}

async fn loosen_by_schema(levels: &Levels<'_>) {
    levels.declare("schema", Some("NONE")).await;
    levels.stage.until_schema_is("orders", "True", "InSync").await;
}

#[rstest]
#[tokio::test]
async fn subject_with_other_settings_inherits_after_a_reset(#[values("schema", "config")] place: &str) {
    let levels = with_resets(&format!("record-lenient-{place}")).await;
    let commit = async |level: Option<&str>| {
        let mut config = json!({"compatibilityPolicy": "LENIENT"});
        match (place, level) {
            ("config", Some(level)) => config["compatibility"] = json!(level),
            _ => levels.declare("schema", level).await,
        }
        levels.stage.apply_config("orders", config).await;
        levels.stage.until_config_is("orders", "True", "InSync").await;
        levels.stage.until_schema_is("orders", "True", "InSync").await;
    };
    for level in [None, Some("NONE"), None] {
        commit(level).await;
        levels.until_level(level.unwrap_or("BACKWARD")).await;
    }

    levels.declare("global", Some("FULL")).await;

    levels.until_level("FULL").await;
    assert_eq!(levels.stage.registry.effective_config(&levels.subject).await["compatibilityPolicy"], "LENIENT");
    levels.stage.end_without_vetting().await;
}

#[rstest]
#[case::moved("config", "SchemaRegistry", "default")]
#[case::lost_status("schema", "Schema", "orders")]
#[tokio::test]
async fn reset_warns_if_the_earlier_level_is_unknown(#[case] place: &str, #[case] kind: &str, #[case] name: &str) {
    let levels = with_resets(&format!("record-unknown-{place}")).await;
    levels.stage.registry.set_level(&levels.subject, "NONE").await;
    levels.declare(place, Some("NONE")).await;
    if place == "config" {
        let has_finalizer =
            |snapshot: &crate::fixture::snapshot::Snapshot| snapshot.object["metadata"]["finalizers"].is_array();
        levels.stage.until("SubjectConfig", "orders", "held", TIMEOUT, has_finalizer).await;
    }
    levels.stage.until_schema_is("orders", "True", "InSync").await;

    levels.declare(place, None).await;

    let warning = levels.stage.until_event(kind, name, "Warning LevelReset").await;
    assert!(warning.contains("its level before NONE is not recorded"), "{warning}");
    levels.stage.end().await;
}

#[tokio::test]
async fn reverted_none_ends_although_the_text_is_invalid() {
    let levels = with_resets("record-invalid-text").await;
    loosen_by_schema(&levels).await;

    levels.stage.apply(&levels.stage.schema("orders", "{")).await;

    let invalid = levels.stage.until_schema_is("orders", "False", "InvalidSchema").await;
    assert_eq!(invalid.text("/status/compatibility/level"), "BACKWARD");
    assert_eq!(levels.stage.registry.level(&levels.subject).await, None);
    levels.stage.end().await;
}

#[tokio::test]
async fn schema_that_is_deleted_while_no_operator_runs_leaves_a_warning() {
    let world = World::lease("record-deleted").await;
    let levels = Levels::new(&world, "record-deleted", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    loosen_by_schema(&levels).await;
    stage
        .until("SchemaRegistry", "default", "told", TIMEOUT, |snapshot| {
            snapshot.object["status"]["loosenedSubjects"].is_array()
        })
        .await;

    world.kill_operator().await;
    stage.delete("Schema", "orders").await;
    world.start_operator_again().await;

    stage.until_event("SchemaRegistry", "default", "Warning LevelRetained").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn new_subject_gets_another_direction_together_with_its_first_version() {
    let (stage, _fake) =
        Stage::with_timed_fake("record-forward", Flavour::Confluent, |timings| timings.grace = NEVER).await;

    stage.apply_schema("orders", V1, json!({"compatibility": "FORWARD"})).await;

    assert_eq!(stage.until_version("orders", 1).await.text("/status/compatibility/level"), "FORWARD");
    stage.end().await;
}

#[tokio::test]
async fn advice_after_the_revert_of_another_direction_works() {
    let levels = with_resets("record-entry-direction").await;
    levels.declare("entry", Some("FORWARD")).await;
    levels.until_level("FORWARD").await;

    levels.connect(json!({"levels": [{"subjects": ["*"], "compatibility": "BACKWARD"}]})).await;

    let advice = levels.stage.until_event("SchemaRegistry", "default", "Warning LevelRetained").await;
    assert!(advice.contains("loosen: true"), "{advice}");
    levels.declare("entry", Some("BACKWARD")).await;
    levels.until_level("BACKWARD").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn second_registry_resource_takes_the_global_level_over_without_a_drift_check() {
    let levels = with_resets("record-two-globals").await;
    let stage = &levels.stage;
    levels.declare("global", Some("NONE")).await;
    let fields = json!({"identity": stage.namespace, "global": {"compatibility": "FULL"}});
    stage.apply(&with_spec(stage.registry_resource("second", &levels.fake.url()), fields)).await;
    stage.until_registry_is("second", "False", "SubjectConflict").await;

    levels.declare("global", None).await;

    stage.until_registry_is("second", "True", "Connected").await;
    levels.until_level("FULL").await;
    levels.stage.end().await;
}
