//! A version or a weaker level that went around the operator shows in a gauge, also while the Schema is Ready.

use rstest::rstest;
use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, until};

use super::removed_settings::Levels;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const WARNING: &str = "Warning UndeclaredLevelNone";

async fn with_global_level(namespace: &str) -> Levels<'static> {
    let levels = Levels::new(shared().await, namespace, Flavour::Confluent, true).await;
    levels.connect(json!({"global": {"compatibility": "BACKWARD"}})).await;
    levels
}

/// Waits until the namespace has exactly the series of `orders` with these reasons.
async fn until_bypasses(stage: &Stage<'_>, reasons: &[&str]) {
    let start = format!("schema_registrar_schema_bypassed{{namespace=\"{}\",", stage.namespace);
    let expected: Vec<_> = reasons.iter().map(|reason| format!("name=\"orders\",reason=\"{reason}\"}} 1")).collect();
    until(&format!("the series {reasons:?}"), TIMEOUT, async || {
        let metrics = stage.world.metrics().await;
        let series: Vec<_> = metrics.lines().filter_map(|line| line.strip_prefix(&start)).collect();
        if series == expected { Ok(()) } else { Err(format!("{series:?}")) }
    })
    .await;
}

#[tokio::test]
async fn drift_shows_while_the_schema_is_ready() {
    let levels = with_global_level("bypass-drift").await;
    let stage = &levels.stage;
    let registered = json!({"readyWhen": "Registered"});
    stage.apply_schema("orders", V1, registered.clone()).await;
    stage.until_version("orders", 1).await;

    stage.registry.register(&levels.subject, "AVRO", WITH_COUPON).await.ok();

    stage.until_schema_is("orders", "True", "Drifted").await;
    until_bypasses(stage, &["Drifted"]).await;
    stage.apply_schema("orders", WITH_COUPON, registered).await;
    until_bypasses(stage, &[]).await;
    levels.stage.end().await;
}

#[tokio::test]
async fn undeclared_none_shows() {
    let levels = with_global_level("bypass-none").await;

    levels.stage.registry.set_level(&levels.subject, "NONE").await;

    until_bypasses(&levels.stage, &["UndeclaredLevel"]).await;
    let harmless = levels.stage.register("orders", WITH_COUPON, 2).await;
    assert!(harmless.advice("UndeclaredLevelNone").unwrap().ends_with("set spec.compatibility to BACKWARD"));
    levels.stage.end().await;
}

#[tokio::test]
async fn weaker_level_shows_and_a_version_that_needs_it_gets_a_warning() {
    let levels = with_global_level("bypass-forward").await;
    let stage = &levels.stage;

    stage.registry.set_level(&levels.subject, "FORWARD").await;

    until_bypasses(stage, &["UndeclaredLevel"]).await;
    let harmless = stage.register("orders", WITH_COUPON, 2).await;
    assert!(harmless.advice("UndeclaredLevelNone").unwrap().ends_with("set spec.compatibility to BACKWARD"));
    let acknowledged = json!({"acknowledge": [{"code": "UndeclaredLevelNone", "reason": "known"}]});
    stage.apply_schema("orders", WITH_CURRENCY, acknowledged).await;
    let violations = async || {
        let events = stage.events("Schema", "orders").await.into_iter();
        events.filter(|event| event.starts_with(WARNING) && event.contains("violates")).collect::<Vec<_>>()
    };
    let warning = until("the warning", TIMEOUT, async || violations().await.pop().ok_or("there is none")).await;
    assert!(warning.contains("version 3 violates the global level BACKWARD"), "{warning}");
    until_bypasses(stage, &["UndeclaredLevel"]).await;

    stage.apply_schema("orders", WITH_CURRENCY, json!({"compatibility": "BACKWARD"})).await;
    until_bypasses(stage, &[]).await;
    assert_eq!(violations().await.len(), 1);
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn declared_or_stricter_level_is_no_bypass(#[values("schema", "config", "entry", "stricter")] place: &str) {
    let levels = with_global_level(&format!("no-bypass-{place}")).await;
    let stage = &levels.stage;
    let (level, fields) = if place == "stricter" { ("FULL", "id:string a:int=0") } else { ("NONE", "id:long") };
    match place {
        "stricter" => stage.registry.set_level(&levels.subject, level).await,
        "entry" => {
            let entry = json!({"subjects": ["*"], "compatibility": level, "loosen": true});
            levels.connect(json!({"global": {"compatibility": "BACKWARD"}, "levels": [entry]})).await;
        }
        _ => levels.declare(place, Some(level)).await,
    }
    levels.until_level(level).await;

    let own_level = if place == "schema" { json!({"compatibility": level}) } else { json!({}) };
    stage.apply_schema("orders", &record("Order", fields), own_level).await;

    assert_eq!(stage.until_version("orders", 2).await.advice("UndeclaredLevelNone"), None);
    stage.pass_drift_checks().await;
    until_bypasses(stage, &[]).await;
    assert!(stage.events("Schema", "orders").await.iter().all(|event| !event.starts_with(WARNING)));
    levels.stage.end().await;
}
