//! Status says what a write changes, and whom that concerns.

use serde_json::json;
use test_support::changes::{aliased, avro, text};
use test_support::fake::Flavour;
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

/// The subject was exported at NONE, and tightened by hand since.
#[tokio::test]
async fn review_of_the_adoption_guide_shows_a_level_that_would_be_loosened() {
    let (stage, fake) = Stage::with_fake("finding-adopt", Flavour::Confluent).await;
    let subject = stage.subject("orders");
    fake.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": avro(&[])}));
    fake.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": "FULL"}));
    stage.connect_and_wait(json!({"management": "Observe"})).await;
    stage.apply_all(&[stage.schema("orders", &avro(&[])), stage.config("orders", "NONE")]).await;
    stage.until_config_is("orders", "False", "Planned").await;

    let guide = std::fs::read_to_string(format!("{}/docs/guides/adopt.md", test_support::ROOT)).expect("the guide");
    let review = guide.lines().find_map(|line| line.strip_prefix("$ kubectl ").filter(|line| line.contains("PLAN:")));
    let output = stage.kubectl(review.expect("a command")).await;

    assert!(output.contains("to NONE, which accepts changes that FULL rejects"), "{output}");
    stage.end_without_vetting().await;
}

async fn until_advice(stage: &Stage<'_>, (kind, name): (&'static str, &str), code: &str, is_listed: bool) -> String {
    let is_reached = |it: &Snapshot| it.is_observed() && it.advice(code).is_some() == is_listed;
    stage.until(kind, name, code, TIMEOUT, is_reached).await.advice(code).unwrap_or_default().to_owned()
}

#[tokio::test]
async fn rename_with_an_alias_warns_until_a_consumer_is_declared() {
    let (stage, _fake) = Stage::with_fake("finding-alias", Flavour::Confluent).await;
    stage.connect_and_wait(json!({})).await;
    let renamed = avro(&[aliased(text("comment"), "note")]);
    stage.register("orders", &avro(&[text("note")]), 1).await;

    let schema = stage.register("orders", &renamed, 2).await;

    assert!(
        schema.advice("OldReadersLoseField").is_some_and(|advice| advice.contains("upgrade the consumers")),
        "{schema}"
    );
    stage.apply(&stage.consumer("billing", json!({"subject": stage.subject("orders"), "schema": renamed}))).await;
    until_advice(&stage, ("Schema", "orders"), "OldReadersLoseField", false).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn revert_names_the_id_for_the_producers_that_use_the_latest_version() {
    let (stage, fake) = Stage::with_fake("finding-revert", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.connect_and_wait(json!({})).await;
    let good = record("Order", "id:string total:int");
    let id = stage.register("orders", &good, 1).await.object["status"]["id"].clone();
    stage.register("orders", &record("Order", "id:string"), 2).await;

    stage.apply_schema("orders", &good, json!({})).await;

    let schema = stage.until_schema_is("orders", "True", "EarlierVersion").await;
    assert!(
        schema.advice("EarlierVersion").is_some_and(|advice| advice.contains(&format!("use.schema.id={id},"))),
        "{schema}"
    );
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[tokio::test]
async fn status_warns_of_a_pattern_whose_level_a_history_fails(#[values("Observe", "Full")] management: &str) {
    let (stage, fake) =
        Stage::with_fake(&format!("finding-level-{}", management.to_lowercase()), Flavour::Confluent).await;
    let subject = stage.subject("orders");
    for fields in ["id:string n:int=0", "id:string", "id:string n:string=\"\""] {
        fake.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": record("Order", fields)}));
    }
    let levels = json!([{"subjects": [stage.subject("*")], "compatibility": "BACKWARD_TRANSITIVE"}]);
    let registry = ("SchemaRegistry", "default");

    stage.connect_and_wait(json!({"management": management, "levels": levels, "driftCheckSeconds": 5})).await;

    assert!(until_advice(&stage, registry, "HistoryFailsLevel", true).await.contains(&subject));
    fake.behind("DELETE", &format!("/subjects/{subject}/versions/1"), json!(null));
    until_advice(&stage, registry, "HistoryFailsLevel", false).await;
    stage.end_without_vetting().await;
}
