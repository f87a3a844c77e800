//! The last event in `kubectl describe` gives the present state, and is short.

use serde_json::{Value, json};
use test_support::fake::{Answer, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;

/// Waits until the last event of "orders" has this reason, and returns its note.
async fn until_last(stage: &Stage<'_>, kind: &str, reason: &str) -> String {
    let line = until(&format!("the last event to be {reason}"), TIMEOUT, async || {
        let described = stage.kubectl(&format!("describe {kind} orders")).await;
        let last = described.trim_end().lines().last().unwrap_or_default().to_owned();
        if last.split_whitespace().nth(1) == Some(reason) { Ok(last) } else { Err(last) }
    })
    .await;
    let (_, note) = line.split_once("schema-registrar").expect("the event's source");
    assert!(note.trim().len() <= 340, "{note}");
    note.to_owned()
}

#[tokio::test]
async fn last_event_follows_waits_and_states_that_return() {
    let (stage, fake) = Stage::with_fake("last-event", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    until_last(&stage, "Schema", "Incompatible").await;

    for (kind, resumed) in [("Schema", "Incompatible"), ("SubjectConfig", "InSync")] {
        for (paused, reason) in [("true", "Paused"), ("false", resumed)] {
            stage
                .patch(kind, "orders", json!({"metadata": {"annotations": {"schemaregistrar.dev/paused": paused}}}))
                .await;
            until_last(&stage, kind, reason).await;
        }
    }

    stage.apply_schema("orders", V1, json!({"references": [{"name": "Money", "schemaRef": {"name": "money"}}]})).await;
    until_last(&stage, "Schema", "ReferenceNotFound").await;
    stage.apply(&stage.schema("orders", V1)).await;
    until_last(&stage, "Schema", "InSync").await;
    stage.end().await;
}

#[tokio::test]
async fn deleted_version_is_resolved_by_the_revert_that_its_event_offers() {
    let (stage, fake) = Stage::with_fake("last-event-deleted", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    stage.register("orders", WITH_COUPON, 2).await;
    fake.behind("DELETE", &format!("/subjects/{}/versions/2", stage.subject("orders")), Value::Null);

    let note = until_last(&stage, "Schema", "VersionMissing").await;
    assert!(note.contains("revert this schema in git to version 1"), "{note}");

    stage.register("orders", V1, 1).await;
    until_last(&stage, "Schema", "InSync").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn first_failure_of_a_registry_and_pause_of_a_consumer_have_an_event() {
    let (stage, _fake) = Stage::with_fake("last-event-kinds", Flavour::Confluent).await;
    stage.apply(&stage.registry_resource("orders", "http://127.0.0.999")).await;
    until_last(&stage, "SchemaRegistry", "InvalidUrl").await;

    stage.register("orders", V1, 1).await;
    stage.apply(&stage.consumer("orders", json!({"subject": stage.subject("orders"), "schema": V1}))).await;
    for (paused, reason) in [("true", "Paused"), ("false", "Readable")] {
        let annotations = json!({"schemaregistrar.dev/paused": paused});
        stage.patch("SchemaConsumer", "orders", json!({"metadata": {"annotations": annotations}})).await;
        until_last(&stage, "SchemaConsumer", reason).await;
    }
    stage.end().await;
}

#[tokio::test]
async fn wait_for_a_level_has_an_event() {
    let (stage, fake) = Stage::with_fake("last-event-config", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    fake.fail("PUT /config/{}", usize::MAX, Fault::Reply(Answer::error(500, 50001, "Error in the backend data store")));
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until("SubjectConfig", "orders", "retrying", TIMEOUT, |config| config.is("Reconciling")).await;

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;

    let note = until_last(&stage, "Schema", "WaitingForConfig").await;
    assert!(note.contains("SubjectConfig"), "{note}");
    stage.end().await;
}

#[tokio::test]
async fn deleted_version_that_another_client_has_replaced_names_that_client() {
    let (stage, fake) = Stage::with_fake("deleted-and-replaced", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    let subject = format!("/subjects/{}", stage.subject("orders"));

    fake.behind("DELETE", &subject, json!(null));
    fake.behind("POST", &format!("{subject}/versions"), json!({"schema": WITH_COUPON}));
    stage.until_message("Schema", "orders", "another client has registered version 2 since").await;

    stage.register("orders", WITH_COUPON, 2).await;
    stage.end_without_vetting().await;
}
