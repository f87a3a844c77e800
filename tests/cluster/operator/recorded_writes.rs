//! Status has an edit's write before the registry gets it, at the price of one status write.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fault, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, until};

use super::removed_settings::Levels;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::world::{World, shared};

const REGISTER: &str = "POST /subjects/{}/versions";

/// The number of statuses that a resource has had since its spec was last edited.
fn status_writes(stage: &Stage<'_>, kind: &str, name: &str) -> usize {
    let history = stage.record.history(kind, name);
    let generation = history.last().expect("it exists").generation();
    let mut statuses: Vec<_> =
        history.iter().filter(|it| it.generation() == generation).map(|it| &it.object["status"]).collect();
    statuses.dedup();
    statuses.len() - 1
}

#[rstest]
#[case::text("text", "Schema", WITH_COUPON, json!({}), 2)]
#[case::level("level", "Schema", V1, json!({"compatibility": "FULL"}), 2)]
#[case::text_and_level("both", "Schema", WITH_COUPON, json!({"compatibility": "FULL"}), 2)]
#[case::text_that_waits_after_its_level("wait", "Schema", WITH_CURRENCY, json!({"compatibility": "FORWARD"}), 3)]
#[case::level_and_mode("mode", "SubjectConfig", V1, json!({"compatibility": "FULL", "mode": "READONLY"}), 2)]
#[tokio::test]
async fn edit_is_recorded_with_one_status_write(
    #[case] name: &str,
    #[case] kind: &'static str,
    #[case] text: &str,
    #[case] fields: Value,
    #[case] expected: usize,
) {
    let levels = Levels::new(shared().await, &format!("record-{name}"), Flavour::Confluent, false).await;
    let stage = &levels.stage;

    match kind {
        "Schema" => stage.apply_schema("orders", text, fields).await,
        _ => stage.apply_config("orders", fields).await,
    }

    let ready = stage.until(kind, "orders", "Ready", TIMEOUT, |it| it.is("Ready")).await;
    assert!(ready.object["status"]["unansweredWrites"].is_null(), "{ready}");
    assert!(stage.record.history(kind, "orders").iter().any(|it| it.object["status"]["unansweredWrites"].is_array()));
    // Loosening a level records the earlier one in a status of its own.
    assert!(status_writes(stage, kind, "orders") <= expected, "{}", status_writes(stage, kind, "orders"));
    levels.stage.end().await;
}

#[tokio::test]
async fn new_subjects_and_restored_levels_are_not_recorded() {
    let levels = Levels::new(shared().await, "record-nothing", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    stage.apply_config("configured", json!({"compatibility": "FULL", "normalize": true})).await;
    stage.until_config_is("configured", "True", "InSync").await;
    stage.apply_schema("strict", V1, json!({"compatibility": "FULL"})).await;
    stage.until_version("strict", 1).await;

    for name in ["configured", "strict"] {
        let subject = stage.subject(name);
        stage.registry.set_level(&subject, "NONE").await;
        let is_restored = async || stage.registry.level(&subject).await.filter(|level| level == "FULL").ok_or("NONE");
        until("the level to return", TIMEOUT, is_restored).await;
    }

    stage.pass_drift_checks().await;
    for snapshot in stage.record.all() {
        assert!(snapshot.object["status"]["unansweredWrites"].is_null(), "{snapshot}");
    }
    levels.stage.end().await;
}

#[tokio::test]
async fn write_waits_while_its_record_cannot_be_stored() {
    let world = World::lease_and_discard("record-denied").await;
    let levels = Levels::new(&world, "record-denied", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    let rule = json!({"rule": "!has(self.unansweredWrites)", "message": "no records"});
    let path = "/spec/versions/0/schema/openAPIV3Schema/properties/status/x-kubernetes-validations";
    let edit_crd = async |operation: Value| {
        let patch = json!([operation]).to_string();
        let arguments = ["patch", "crd", "schemas.schemaregistrar.dev", "--type=json", "--patch", &patch];
        world.server.kubectl(&arguments, "").await.ok();
    };
    edit_crd(json!({"op": "add", "path": path, "value": [rule]})).await;
    let probe = r#"--patch={"status":{"unansweredWrites":[{"failedAt":"2027-01-01T00:00:00Z","seen":true}]}}"#;
    let probe = [
        "patch",
        "rschema/orders",
        "-nrecord-denied",
        "--subresource=status",
        "--type=merge",
        probe,
        "--dry-run=server",
    ];
    let is_denied =
        async || world.server.kubectl(&probe, "").await.stderr.contains("no records").then_some(()).ok_or("no");
    until("the rule to apply", TIMEOUT, is_denied).await;
    levels.fake.clear_log();

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;

    stage.until_message("Schema", "orders", "recording the change in status").await;
    stage.pass_drift_checks().await;
    assert_eq!(levels.fake.count(REGISTER), 0);
    edit_crd(json!({"op": "remove", "path": path})).await;
    stage.until_version("orders", 2).await;
    levels.stage.end().await;
}

/// A read-only mode gets a gateway's timeout, is reverted, and is then stored.
async fn store_a_reverted_mode(levels: &Levels<'_>, kind: &'static str, name: &str) {
    let Levels { stage, fake, subject, .. } = levels;
    let (route, path) = if kind == "SubjectConfig" {
        ("PUT /mode/{}", format!("/mode/{subject}"))
    } else {
        ("PUT /mode", "/mode".to_owned())
    };
    let declare = async |settings: Value| match kind {
        "SubjectConfig" => stage.apply_config("orders", settings).await,
        _ => stage.patch(kind, name, json!({"spec": {"global": settings.get("mode").map(|_| &settings)}})).await,
    };
    fake.fail(route, usize::MAX, Fault::Reply(Answer::text(504, "text/html", "<h1>Gateway Timeout</h1>")));
    declare(json!({"mode": "READONLY"})).await;
    stage.until_message(kind, name, "may still arrive").await;
    declare(json!({})).await;
    stage.until(kind, name, "Ready", TIMEOUT, |it| it.is("Ready")).await;
    stage.pass_drift_checks().await;
    fake.heal();
    stage.registry.put(&path, json!({"mode": "READONLY"})).await;
}

async fn until_writable(Levels { stage, subject, .. }: &Levels<'_>) {
    let path = format!("/mode/{subject}?defaultToGlobal=true");
    let is_writable = async || (stage.registry.get(&path).await["mode"] == "READWRITE").then_some(()).ok_or("READONLY");
    until("the mode to be reset", TIMEOUT, is_writable).await;
    stage.register("orders", &record("Order", "id:string a:int=0"), 2).await;
}

#[rstest]
#[tokio::test]
async fn mode_that_arrives_after_its_revert_is_reset_or_reported(
    #[values(("SubjectConfig", "orders"), ("SchemaRegistry", "default"))] resource: (&'static str, &str),
    #[values(true, false)] resets: bool,
) {
    let (kind, name) = resource;
    let levels = Levels::new(shared().await, &format!("late-mode-{name}-{resets}"), Flavour::Confluent, resets).await;

    store_a_reverted_mode(&levels, kind, name).await;

    if resets {
        until_writable(&levels).await;
    } else {
        levels.stage.until_event(kind, name, "Warning ModeRetained").await;
    }
    levels.stage.end().await;
}
