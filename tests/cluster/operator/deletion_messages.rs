//! What status and the log say about a deletion that fails.

use std::time::Duration;

use serde_json::json;
use test_support::fake::{Answer, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::behaviour::overrides::offered;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::operator::referrers::DELETE;

#[tokio::test]
async fn deletion_blocked_by_an_unrestored_override_does_not_suggest_retain() {
    const SET_LEVEL: &str = "PUT /config/{}";
    let (stage, fake) = Stage::with_fake("unrestored", Flavour::Confluent).await;
    let subject = stage.subject("orders");
    stage.registry.set_level(&subject, "FULL").await;
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    // Lowering the level succeeds, and restoring it fails.
    fake.fail(SET_LEVEL, 1, Fault::Delay(Duration::ZERO));
    fake.fail(SET_LEVEL, usize::MAX, Fault::Reply(Answer::error(422, 42203, "Invalid compatibility level")));
    stage.apply_schema("orders", WITH_CURRENCY, block).await;
    until("the override", TIMEOUT, async || {
        (stage.registry.versions(&subject).await == [1, 2]).then_some(()).ok_or("no")
    })
    .await;

    let blocked = stage.try_delete("Schema", "orders").await.expect("the deletion waits for the restore");

    let message = blocked.message();
    assert!(message.contains("NONE") && !message.contains("set deletionPolicy: Retain"), "{message}");
    fake.heal();
    stage.until_gone("Schema", "orders").await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn failed_delete_is_not_reported_or_logged_as_a_config_write() {
    let (stage, fake) = Stage::with_fake("logged-delete", Flavour::Confluent).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    let to_login = Answer::empty(302).header("location", &format!("{}/login", fake.url()));
    fake.fail(DELETE, usize::MAX, Fault::Reply(to_login));

    let blocked = stage.try_delete("Schema", "orders").await.expect("the redirect fails the deletion");
    fake.heal();
    stage.until_gone("Schema", "orders").await;

    let (log, host) = (stage.world.log(), fake.url().replace("http://", ""));
    let own: Vec<_> = log.lines().filter(|line| line.contains(&host)).chain([blocked.message()]).collect();
    assert!(own.iter().any(|line| line.contains("DELETE /subjects/")), "{own:#?}");
    assert_eq!(own.into_iter().find(|line| line.contains("PUT /config")), None);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn association_with_a_topic_is_named_and_the_subject_is_deleted_after_it() {
    let (stage, fake) = Stage::with_fake("associated", Flavour::Confluent).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    // The answer of a real 8.3.1.
    let associated = Answer::error(409, 40904, "An association already exists for subject 'orders'");
    fake.fail(DELETE, usize::MAX, Fault::Reply(associated));

    let blocked = stage.try_delete("Schema", "orders").await.expect("the association prevents the deletion");

    assert!(blocked.message().contains("delete that association once the topic is no longer used"), "{blocked}");
    fake.heal();
    stage.until_gone("Schema", "orders").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [0; 0]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deletion_of_a_read_only_subject_stalls_with_the_line_that_lets_it_go_on() {
    let (stage, fake) = Stage::with_fake("frozen-deletion", Flavour::Confluent).await;
    let subject = stage.subject("orders");
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    stage.registry.set_mode(&subject, "READONLY").await;

    stage.start_deleting("Schema", "orders").await;

    let line = format!("{{subject: {subject:?}, mode: READWRITE}}");
    stage.until_message("Schema", "orders", &line).await;
    let stalled =
        stage.kubectl("get rschema orders --output=jsonpath={.status.conditions[?(@.type==\"Stalled\")].status}");
    assert_eq!(stalled.await, "True");
    fake.until_count("GET /mode/{}", fake.count("GET /mode/{}") + 2).await;
    assert_eq!(fake.count(DELETE), 1);
    stage.apply(&stage.resource("SubjectConfig", "thaw", json!({"subject": subject, "mode": "READWRITE"}))).await;
    stage.until_gone("Schema", "orders").await;
    assert!(stage.registry.versions(&subject).await.is_empty());
    stage.end_without_vetting().await;
}
