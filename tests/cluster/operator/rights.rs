//! The operator with an account that may not do everything.

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::record;

use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;

fn deny(fake: &Fake, route: &str) {
    fake.fail(route, usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied operation")));
}

#[tokio::test]
async fn level_that_the_account_may_not_set_is_enforced_until_it_may() {
    let (stage, fake) = Stage::with_fake("rights-level", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    deny(&fake, "PUT /config/{}");
    let apply =
        async |fields| stage.apply_schema("orders", &record("Order", fields), json!({"compatibility": "FULL"})).await;

    apply("id:string note:string").await;
    let ready = stage.until_version("orders", 1).await;
    assert_eq!(ready.object["status"]["advice"][0]["code"], "LevelNotSet");
    apply("id:string").await;
    stage.until_schema_is("orders", "False", "RefusedByEngine").await;
    apply("id:string note:string b:int=0").await;
    stage.until_version("orders", 2).await;

    fake.heal();
    let rechecked = stage.recheck("orders").await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FULL"));
    assert!(!rechecked.object["status"].to_string().contains("LevelNotSet"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn observing_reader_reports_a_verdict() {
    let (stage, fake) = Stage::with_fake("rights-reader", Flavour::Confluent).await;
    stage.register("orders", &record("Order", "id:string"), 1).await;
    deny(&fake, "POST /compatibility/subjects/{}/versions");
    stage.connect_and_wait(json!({"management": "Observe"})).await;

    stage.apply(&stage.schema("orders", &record("Order", "id:string b:int=0"))).await;
    stage.until_message("Schema", "orders", "this account may not use the registry's check").await;
    stage.apply(&stage.schema("orders", &record("Order", "id:string b:int"))).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn subject_that_karapace_hides_names_access_as_a_cause() {
    let (stage, fake) = Stage::with_fake("rights-hidden", Flavour::Karapace).await;
    stage.apply_secret("sr", json!({"username": "team", "password": "secret"})).await;
    stage.connect_and_wait(json!({"auth": {"basic": {"secretRef": {"name": "sr"}}}, "driftCheckSeconds": 5})).await;
    stage.register("orders", &record("Order", "id:string"), 1).await;

    fake.hide(&[&stage.subject("orders")]);

    stage.until_message("Schema", "orders", "if the account may not read a subject").await;
    fake.hide(&[]);
    stage.until_version("orders", 1).await;
    stage.end_without_vetting().await;
}
