//! Writes that the operator could not finish.

use serde_json::json;
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY_FIXED};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const REGISTER: &str = "POST /subjects/{}/versions";

/// Kills the operator after the registry has stored version 2, and edits the Schema before the restart.
async fn crash_and_edit(stage: &Stage<'_>, fake: &Fake) {
    let is_stored =
        async || (stage.registry.versions(&stage.subject("orders")).await == [1, 2]).then_some(()).ok_or("not yet");
    until("version 2", TIMEOUT, is_stored).await;
    stage.world.kill_operator().await;
    // Release 0.6.0 stored no such record.
    stage
        .kubectl(
            r#"patch rschema orders --subresource=status --type=merge --patch={"status":{"unansweredWrites":null}}"#,
        )
        .await;
    fake.heal();
    stage.apply(&stage.schema("orders", WITH_CURRENCY_FIXED)).await;
    stage.world.start_operator_again().await;
}

#[tokio::test]
async fn status_without_a_record_leaves_a_version_from_before_a_crash_recognised_or_possibly_own() {
    let world = World::lease("own-write").await;
    for (namespace, was_reported) in [("reported", true), ("unreported", false)] {
        let fake = Fake::start(Flavour::Confluent).await;
        let stage = Stage::bare(&world, namespace, &fake.url()).await;
        stage.connect(json!({})).await;
        stage.register("orders", V1, 1).await;
        if was_reported {
            // The first attempt fails, so status names the candidate.
            fake.fail(REGISTER, 1, Fault::Reset);
        }
        fake.fail(REGISTER, 1, Fault::DoneNeverAnswer);
        stage.apply(&stage.schema("orders", WITH_COUPON)).await;

        crash_and_edit(&stage, &fake).await;

        let judged = stage.until("Schema", "orders", "judged", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await;
        if !was_reported {
            assert!(
                judged.message().contains("own earlier edit") && judged.message().contains("adoption: Update"),
                "{judged}"
            );
            stage.patch("Schema", "orders", json!({"spec": {"adoption": "Update"}})).await;
        }
        assert_eq!(judged.is("Ready"), was_reported, "{judged}");
        stage.until_version("orders", 3).await;
        stage.end().await;
    }
}

/// Some texts block a whole Karapace for a minute.
#[tokio::test]
async fn a_write_that_timed_out_twice_is_not_sent_again_until_something_changes() {
    let (stage, fake) = Stage::with_fake("times-out", Flavour::Karapace).await;
    stage.connect_and_wait(json!({"driftCheckSeconds": 5, "limits": {"timeoutSeconds": 3}})).await;
    fake.fail(REGISTER, usize::MAX, Fault::NeverAnswer);

    let text = r#"syntax = "proto3"; message Label { string mark = 1; }"#;
    stage.apply_schema("orders", text, json!({"schemaType": "PROTOBUF"})).await;

    let stalled = stage.until_message("Schema", "orders", "timed out twice").await;
    assert!(stalled.is("Stalled") && stalled.message().contains("not sent again"), "{stalled}");
    fake.heal();
    stage.register("others", WITH_COUPON, 1).await;
    stage.pass_drift_checks().await;
    assert_eq!(fake.count(REGISTER), 3);
    stage.kubectl("annotate rschema orders schemaregistrar.dev/reconcile-requested-at=now").await;
    stage.until_version("orders", 1).await;
    stage.end().await;
}
