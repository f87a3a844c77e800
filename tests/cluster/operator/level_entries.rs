//! `spec.levels` gives every matching subject its level, and loosens none unless it is asked to.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;

const SET_LEVEL: &str = "PUT /config/{}";
const READ_LEVEL: &str = "GET /config/{}";
const LIST: &str = "GET /subjects";

async fn with_fake(namespace: &str) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    fake.set_cluster_id(namespace);
    (stage, fake)
}

fn for_all(level: &str, loosen: bool) -> Value {
    json!([{"subjects": ["*"], "compatibility": level, "loosen": loosen}])
}

async fn declare(stage: &Stage<'_>, levels: Value) {
    stage.connect(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK, "levels": levels})).await;
}

/// Waits for a reason of the condition `LevelsApplied`, which never changes `Ready`.
async fn until_levels(stage: &Stage<'_>, name: &str, reason: &str) -> Arc<Snapshot> {
    let has_reason = |registry: &Snapshot| registry.condition("LevelsApplied").is_some_and(|it| it["reason"] == reason);
    let registry = stage.until("SchemaRegistry", name, reason, TIMEOUT, has_reason).await;
    assert!(registry.is("Ready"), "{registry}");
    registry
}

#[tokio::test]
async fn registry_rejects_the_break_of_a_client_that_registers_by_itself() {
    let stage = Stage::new("entry-client").await;
    let levels = json!([{"subjects": [stage.subject("cdc.*")], "compatibility": "FULL"}]);
    // With its own identity, it does not compete with other tests for the shared registry.
    stage
        .connect(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK, "levels": levels, "identity": "entry-client"}))
        .await;
    until_levels(&stage, "default", "SubjectMissing").await;
    let matching = stage.subject("cdc.orders");
    let other = stage.subject("orders");

    stage.registry.register(&other, "AVRO", WITH_CURRENCY).await.ok();
    stage.registry.register(&matching, "AVRO", WITH_CURRENCY).await.ok();

    until_levels(&stage, "default", "InSync").await;
    stage.until_event("SchemaRegistry", "default", "Normal LevelsApplied").await;
    assert_eq!(stage.registry.register(&matching, "AVRO", V1).await.status, 409);
    assert_eq!(stage.registry.register(&other, "AVRO", V1).await.status, 200);
    stage.end().await;
}

#[tokio::test]
async fn only_loosen_loosens_and_a_subject_config_takes_precedence() {
    let (stage, fake) = with_fake("entry-causes").await;
    let configured = stage.subject("configured");
    for subject in ["forward", "inheriting", "strict", &configured] {
        fake.store_verbatim(subject, "AVRO", V1);
    }
    stage.registry.set_level("forward", "FORWARD").await;
    stage.registry.set_level("strict", "FULL_TRANSITIVE").await;
    stage.apply(&stage.config("configured", "BACKWARD")).await;
    stage.until_config_is("configured", "True", "InSync").await;
    fake.clear_log();

    stage.connect(json!({"management": "Observe", "levels": for_all("BACKWARD_TRANSITIVE", false)})).await;
    until_levels(&stage, "default", "Planned").await;
    declare(&stage, for_all("NONE", false)).await;
    until_levels(&stage, "default", "InSync").await;
    assert_eq!(fake.count(SET_LEVEL), 0);

    declare(&stage, for_all("BACKWARD_TRANSITIVE", false)).await;
    let registry = until_levels(&stage, "default", "NotHeld").await;
    let one = |cause: &str, subject: &str| json!({"cause": cause, "count": 1, "examples": [subject]});
    let left_alone = [one("SubjectConfig", &configured), one("Stricter", "strict"), one("WouldLoosen", "forward")];
    let expected = json!([{"subjects": ["*"], "matched": 4, "inSync": 1, "leftAlone": left_alone}]);
    assert_eq!(registry.object["status"]["levels"], expected);
    assert_eq!(fake.count(SET_LEVEL), 1);

    declare(&stage, for_all("NONE", true)).await;
    until_levels(&stage, "default", "InSync").await;
    assert_eq!(fake.count(SET_LEVEL), 4);
    let event = stage.until_event("SchemaRegistry", "default", "Warning LevelsLoosened").await;
    assert!(event.contains(r#"3 subjects: "forward" from FORWARD to NONE"#), "{event}");

    // Without the entry, its subjects inherit again.
    stage.connect(json!({})).await;
    until("the reset", TIMEOUT, async || stage.registry.level("strict").await.map_or(Ok(()), Err)).await;
    stage.end().await;
}

#[tokio::test]
async fn schema_of_another_connection_gets_the_level_without_a_drift_check() {
    let (stage, fake) = with_fake("entry-schema").await;
    let platform = |name, levels| with_spec(stage.registry_resource(name, &fake.url()), json!({"levels": levels}));
    stage.connect_and_wait(json!({})).await;
    stage.apply(&platform("platform", for_all("FULL", false))).await;
    until_levels(&stage, "platform", "SubjectMissing").await;
    stage.apply(&platform("younger", for_all("NONE", true))).await;
    until_levels(&stage, "younger", "SubjectConflict").await;
    // Neither the Schema's own level nor a SubjectConfig without one is a way around the entry.
    stage.apply_config("orders", json!({"normalize": true})).await;

    stage.apply_schema("orders", WITH_CURRENCY, json!({"compatibility": "NONE"})).await;

    let names_source = |schema: &Snapshot| schema.text("/status/compatibility/levelSource") == "RegistryLevels";
    stage.until("Schema", "orders", "at the entry's level", TIMEOUT, names_source).await;
    stage.apply_schema("orders", V1, json!({"compatibility": "NONE"})).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FULL"));
    // Vetting expects every SubjectConfig to declare a level.
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn change_must_pass_a_level_that_the_registry_does_not_have() {
    let (stage, _fake) = with_fake("entry-required").await;
    declare(&stage, for_all("FORWARD", false)).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.register("orders", WITH_CURRENCY, 1).await;

    stage.apply(&stage.schema("orders", V1)).await;

    let schema = stage.until_schema_is("orders", "False", "RefusedByEngine").await;
    assert!(schema.message().contains("spec.levels[0]"), "{schema}");
    stage.end().await;
}

#[tokio::test]
async fn level_that_is_tightened_during_a_sweep_stays() {
    let (stage, fake) = with_fake("entry-race").await;
    fake.store_verbatim("orders", "AVRO", V1);
    // This read follows the one that found the level too weak.
    let read_latest = "GET /subjects/{}/versions/latest";
    fake.fail(read_latest, 1, Fault::Hold);
    declare(&stage, for_all("FULL", false)).await;
    fake.until_count(read_latest, 1).await;

    stage.registry.set_level("orders", "FULL_TRANSITIVE").await;
    fake.release();

    until_levels(&stage, "default", "InSync").await;
    assert_eq!(stage.registry.level("orders").await.as_deref(), Some("FULL_TRANSITIVE"));
    stage.end().await;
}

#[tokio::test]
async fn copies_follow_the_global_settings_and_own_settings_stay() {
    let (stage, fake) = with_fake("entry-copies").await;
    fake.store_verbatim("inheriting", "AVRO", V1);
    fake.store_verbatim("custom", "AVRO", V1);
    stage.registry.put("/config", json!({"compatibility": "BACKWARD", "normalize": true})).await;
    stage.registry.set_config("custom", json!({"compatibility": "BACKWARD", "normalize": false})).await;
    declare(&stage, for_all("FULL", false)).await;
    until_levels(&stage, "default", "InSync").await;

    stage.registry.put("/config", json!({"validateFields": true})).await;

    let expected = json!({"compatibilityLevel": "FULL", "normalize": true, "validateFields": true});
    until("the copies to follow", TIMEOUT, async || {
        let config = stage.registry.get("/config/inheriting").await;
        if config == expected { Ok(()) } else { Err(config) }
    })
    .await;
    assert_eq!(stage.registry.get("/config/custom").await, json!({"compatibilityLevel": "FULL", "normalize": false}));
    stage.end().await;
}

#[tokio::test]
async fn converged_sweep_reads_each_subject_once_and_writes_nothing() {
    const SUBJECTS: usize = 30;
    let (stage, fake) = with_fake("entry-requests").await;
    for number in 0..SUBJECTS {
        fake.store_verbatim(&format!("s{number}"), "AVRO", V1);
    }
    declare(&stage, for_all("FULL", false)).await;
    until_levels(&stage, "default", "InSync").await;
    assert_eq!(fake.count(SET_LEVEL), SUBJECTS);
    fake.clear_log();

    // A sweep begins by listing the subjects, which takes two requests.
    fake.until_count(LIST, 5).await;

    assert_eq!(fake.count(SET_LEVEL), 0);
    for sweep in fake.routes().split(|route| route == LIST) {
        let of_subjects: Vec<_> = sweep.iter().filter(|route| route.contains("{}")).collect();
        assert!(of_subjects.len() <= SUBJECTS && of_subjects.iter().all(|route| *route == READ_LEVEL), "{sweep:?}");
    }
    stage.end().await;
}

#[tokio::test]
async fn misspelt_level_is_rejected_and_a_pattern_in_a_subject_config_gets_advice() {
    let (stage, _fake) = with_fake("entry-mistakes").await;
    let misspelt = with_spec(stage.default_registry(), json!({"levels": for_all("FUL", false)})).to_string();
    let rejection = stage.world.server.kubectl(&["apply", "-f-"], &misspelt).await.rejected();
    assert!(rejection.contains("spec.levels[0].compatibility: Unsupported value"), "{rejection}");

    stage.apply_config("many", json!({"subject": "shop.w*", "compatibility": "FULL"})).await;

    let config = stage.until_config_is("many", "True", "InSync").await;
    assert!(config.advice("WildcardInSubject").is_some_and(|advice| advice.contains("spec.levels")), "{config}");
    stage.end().await;
}
