//! The operator with an account that may not do everything.

use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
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

async fn secured_karapace(namespace: &str, release: [u32; 3]) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Karapace).await;
    fake.deploy(Deployment::of_release(release));
    stage.apply_secret("sr", json!({"username": "team", "password": "secret"})).await;
    stage.connect_and_wait(json!({"auth": {"basic": {"secretRef": {"name": "sr"}}}, "driftCheckSeconds": 5})).await;
    stage.apply_schema("orders", &record("Order", "id:string"), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    (stage, fake)
}

#[rstest::rstest]
#[case::known_release("rights-hidden", [6, 2, 0], "needs the right to read subject")]
#[case::later_release("rights-hidden-later", [7, 0, 0], "if the account may not read a subject")]
#[tokio::test]
async fn subject_that_karapace_hides_names_access_as_a_cause(
    #[case] namespace: &str,
    #[case] release: [u32; 3],
    #[case] cause: &str,
) {
    let (stage, fake) = secured_karapace(namespace, release).await;

    fake.hide(&[&stage.subject("orders")]);

    stage.until_message("Schema", "orders", cause).await;
    fake.hide(&[]);
    stage.until_version("orders", 1).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deletion_of_a_subject_that_karapace_hides_waits_for_the_right() {
    let (stage, fake) = secured_karapace("rights-hidden-deletion", [6, 2, 0]).await;
    fake.hide(&[&stage.subject("orders")]);

    let blocked = stage.try_delete("Schema", "orders").await.expect("the Schema waits");
    assert!(blocked.message().contains("needs the right to read subject"), "{blocked}");

    fake.hide(&[]);
    stage.until_gone("Schema", "orders").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [0; 0]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_of_a_subject_that_karapace_hides_names_the_right() {
    let (stage, fake) = secured_karapace("rights-hidden-consumer", [6, 2, 0]).await;
    let subject = stage.subject("payments");
    let schema = record("Payment", "id:string");
    stage.registry.post(&subject, json!({"schema": schema})).await.ok();
    fake.hide(&[&subject]);

    stage.apply(&stage.consumer("billing", json!({"subject": subject, "schema": schema}))).await;
    stage.until_message("SchemaConsumer", "billing", "needs the right to read subject").await;

    fake.hide(&[]);
    stage.until_consumer_is("billing", "True", "Readable").await;
    stage.end_without_vetting().await;
}
