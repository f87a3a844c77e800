//! Two deployers that apply one Schema with different texts do not add versions without end.

use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::record;

use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;
use crate::fixture::world::{World, shared};

const CAUSE: &str = "the last three versions only repeat earlier ones";

fn money(turn: i64) -> String {
    record("Money", if turn % 2 == 1 { "cents:long" } else { "cents:long scale:int=2" })
}

/// `money` has had five versions of two texts, and `orders` has followed each.
async fn alternate<'a>(world: &'a World, name: &str) -> (Stage<'a>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(world, name, &fake.url()).await;
    stage.connect_and_wait(json!({"driftCheckSeconds": 5})).await;
    let references = json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": "Always"}]);
    stage.apply_schema("orders", &record("Order", "total:Money"), json!({"references": references})).await;
    for turn in 1..=5 {
        stage.register("money", &money(turn), turn).await;
        stage.until_version("orders", turn).await;
    }
    (stage, fake)
}

async fn until_stopped(stage: &Stage<'_>, turn: i64) {
    stage.apply(&stage.schema("money", &money(turn))).await;
    let stopped = stage.until_decided("Schema", "money").await;
    assert_eq!((stopped.state("Ready"), stopped.reason()), ("True", "EarlierVersion"), "{stopped}");
    assert!(stopped.message().contains(CAUSE) && stopped.message().contains("reconcile-requested-at"), "{stopped}");
}

#[tokio::test]
async fn sixth_turn_writes_nothing_and_a_new_text_is_registered() {
    let (stage, fake) = alternate(shared().await, "turns").await;
    fake.clear_log();

    for _ in 0..3 {
        until_stopped(&stage, 2).await;
        stage.pass_drift_checks().await;
        stage.register("money", &money(1), 5).await;
    }

    stage.until_version("orders", 5).await;
    assert_eq!(fake.count("POST /subjects/{}/versions"), 0);
    let events = stage.events("Schema", "money").await;
    assert!(events.iter().any(|event| event.starts_with("Warning") && event.contains(CAUSE)), "{events:#?}");

    stage.register("money", &record("Money", "cents:long unit:int=0"), 6).await;
    stage.until_version("orders", 6).await;
    // Its revert is no repeat of a repeat.
    stage.register("money", &money(1), 7).await;
    stage.end().await;
}

#[tokio::test]
async fn requested_reconcile_permits_one_more_version_and_a_restart_none() {
    let world = World::lease("request").await;
    let (stage, _fake) = alternate(&world, "request").await;
    until_stopped(&stage, 2).await;
    stage.kubectl("annotate rschema money schemaregistrar.dev/reconcile-requested-at=now").await;
    stage.until_version("money", 6).await;

    until_stopped(&stage, 1).await;
    world.restart_operator_with(&[], &[]).await;
    stage.pass_drift_checks().await;

    assert!(stage.until_decided("Schema", "money").await.message().contains(CAUSE));
    assert_eq!(stage.registry.versions(&stage.subject("money")).await.len(), 6);
    stage.end().await;
}
