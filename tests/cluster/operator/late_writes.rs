//! A write that got no answer may be stored later. It is then the resource's own, and the spec wins.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fault, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, until};

use super::removed_settings::Levels;
use crate::behaviour::overrides::offered;
use crate::fixture::orders::{WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::timings::NEVER;
use crate::fixture::world::{World, shared};

const REGISTER: &str = "POST /subjects/{}/versions";
const SET_LEVEL: &str = "PUT /config/{}";

/// A subject with one version and `resetRemovedSettings`.
async fn start<'a>(world: &'a World, namespace: &str) -> Levels<'a> {
    Levels::new(world, namespace, Flavour::Confluent, true).await
}

/// Makes other writes wait for an unanswered one until it is seen.
async fn outlast_late_writes(levels: &Levels<'_>) {
    levels.stage.set_timings(|timings| timings.late_write_window = NEVER);
    levels.connect(json!({"limits": {"requestsPerSecond": 999, "timeoutSeconds": 120}})).await;
}

/// The registry works again, and stores the queued writes, the oldest last.
fn recover(levels: &Levels<'_>) {
    levels.fake.heal();
    assert!(!levels.fake.store_queued(<[_]>::reverse).is_empty());
}

/// The revert was applied, and so nothing is sent again.
async fn until_reverted(stage: &Stage<'_>) {
    stage.until_schema_is("orders", "True", "InSync").await;
}

async fn end_without_blame(stage: Stage<'_>) {
    assert_no_blame(&stage).await;
    stage.end().await;
}

async fn assert_no_blame(stage: &Stage<'_>) {
    for snapshot in stage.record.all() {
        assert!(!snapshot.message().contains("another client"), "{snapshot}");
    }
    let events = stage.all_events().await;
    assert!(events.iter().all(|event| !event.contains("another client")), "{events:#?}");
}

#[rstest]
#[tokio::test]
async fn level_that_arrives_after_its_revert_is_reset(#[values("schema", "config", "entry", "global")] place: &str) {
    let levels = start(shared().await, &format!("late-none-{place}")).await;
    let stage = &levels.stage;
    outlast_late_writes(&levels).await;
    levels.fake.queue_writes();
    match place {
        "global" => {
            stage.patch("SchemaRegistry", "default", json!({"spec": {"global": {"compatibility": "NONE"}}})).await
        }
        _ => levels.declare(place, Some("NONE")).await,
    }
    levels.fake.until_count(if place == "global" { "PUT /config" } else { SET_LEVEL }, 2).await;
    match place {
        "config" => stage.start_deleting("SubjectConfig", "orders").await,
        "global" => {
            stage.patch("SchemaRegistry", "default", json!({"spec": {"global": null}})).await;
            stage.until_registry_is("default", "True", "Connected").await;
        }
        _ => levels.declare(place, None).await,
    }
    until_reverted(stage).await;
    stage.pass_drift_checks().await;

    recover(&levels);

    levels.until_level("BACKWARD").await;
    if matches!(place, "schema" | "global") {
        levels.until_loosened(place, "from BACKWARD to NONE").await;
    }
    end_without_blame(levels.stage).await;
}

#[rstest]
#[tokio::test]
async fn declared_level_returns_after_a_late_one(#[values("schema", "config")] place: &str) {
    let levels = start(shared().await, &format!("late-declared-{place}")).await;
    let kind = if place == "schema" { "Schema" } else { "SubjectConfig" };
    levels.fake.queue_writes();
    levels.declare(place, Some("NONE")).await;
    levels.stage.until_message(kind, "orders", "may still arrive").await;
    levels.declare(place, Some("FULL")).await;
    levels.fake.heal();
    levels.stage.until(kind, "orders", "Ready", TIMEOUT, |snapshot| snapshot.is("Ready")).await;

    recover(&levels);

    levels.until_level("FULL").await;
    let event = levels.stage.until_event(kind, "orders", "Normal LevelPutBack").await;
    assert!(event.ends_with("to NONE; it now has the declared FULL"), "{event}");
    levels.stage.pass_drift_checks().await;
    end_without_blame(levels.stage).await;
}

#[tokio::test]
async fn late_loosening_of_an_entry_gets_its_warning() {
    let levels = start(shared().await, "late-entry-warning").await;
    levels.fake.queue_writes();
    levels.declare("entry", Some("NONE")).await;
    levels.fake.until_count(SET_LEVEL, 2).await;
    // Otherwise the read-back of a repeated write might find the level.
    levels.fake.stop();
    levels.stage.until_registry_is("default", "False", "RegistryUnavailable").await;

    levels.fake.store_queued(|_| ());
    levels.fake.restart().await;

    levels.until_loosened("entry", "from BACKWARD to NONE").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn none_that_arrives_after_its_override_is_reset() {
    let levels = start(shared().await, "late-override").await;
    levels.stage.registry.set_level(&levels.subject, "FULL").await;
    let block = offered(&levels.stage).await;
    levels.fake.fail(SET_LEVEL, 1, Fault::Queue);
    levels.stage.apply_schema("orders", WITH_CURRENCY, block).await;
    levels.stage.until_version("orders", 2).await;

    recover(&levels);

    levels.until_level("FULL").await;
    end_without_blame(levels.stage).await;
}

#[tokio::test]
async fn next_version_waits_for_an_unanswered_one() {
    let levels = start(shared().await, "late-order").await;
    let stage = &levels.stage;
    outlast_late_writes(&levels).await;
    levels.fake.queue_writes();
    stage.apply(&stage.schema("orders", &record("Order", "id:string a:int=0"))).await;
    stage.until_message("Schema", "orders", "it may still arrive").await;

    stage.apply(&stage.schema("orders", &record("Order", "id:string a:int=0 b:int=0"))).await;

    stage.until_message("Schema", "orders", "waiting up to").await;
    recover(&levels);
    assert_eq!(stage.until_version("orders", 3).await.applied(), Some(3));
    end_without_blame(levels.stage).await;
}

#[tokio::test]
async fn late_version_is_recognised_although_the_registry_has_rewritten_it() {
    let levels = start(shared().await, "late-spelling").await;
    let stage = &levels.stage;
    let text = |field: &str| format!("syntax = \"proto2\";\n\nmessage M {{\n  optional int32 id = 1;\n{field}}}\n");
    let with_default = |value: &str| text(&format!("  optional int32 mask = 2 [default = {value}];\n"));
    levels.fake.learn_spelling(with_default("0xFF"), with_default("0xFF"), with_default("255"));
    let protobuf = json!({"schemaType": "PROTOBUF", "normalize": true});
    stage.apply_schema("masks", &text(""), protobuf.clone()).await;
    stage.until_version("masks", 1).await;
    levels.fake.queue_writes();
    stage.apply_schema("masks", &with_default("0xFF"), protobuf.clone()).await;
    stage.until_message("Schema", "masks", "may still arrive").await;
    stage.apply_schema("masks", &text(""), protobuf).await;
    stage.until_version("masks", 1).await;

    recover(&levels);

    stage.until_version("masks", 3).await;
    assert_no_blame(stage).await;
    // Vetting expects the registry to have the text as it was sent.
    levels.stage.end_without_vetting().await;
}

#[tokio::test]
async fn level_that_was_on_its_way_during_a_crash_is_reset() {
    let world = World::lease("late-crash").await;
    let levels = start(&world, "late-crash").await;
    outlast_late_writes(&levels).await;
    levels.fake.fail(SET_LEVEL, 1, Fault::NeverAnswer);
    levels.declare("schema", Some("NONE")).await;
    levels.fake.until_count(SET_LEVEL, 1).await;
    world.kill_operator().await;
    levels.declare("schema", None).await;
    world.start_operator_again().await;
    until_reverted(&levels.stage).await;

    levels.stage.registry.set_level(&levels.subject, "NONE").await;

    levels.until_level("BACKWARD").await;
    levels.stage.end().await;
}

/// A version and a level are unanswered, and reverted.
async fn revert_during_an_outage(levels: &Levels<'_>) {
    let stage = &levels.stage;
    levels.fake.queue_writes();
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    levels.fake.until_count(REGISTER, 2).await;
    levels.declare("schema", Some("NONE")).await;
    levels.fake.until_count(SET_LEVEL, 1).await;
    levels.declare("schema", None).await;
    until_reverted(stage).await;
}

#[tokio::test]
async fn writes_that_arrive_while_no_operator_runs_are_undone() {
    let world = World::lease("late-restart").await;
    let levels = start(&world, "late-restart").await;
    revert_during_an_outage(&levels).await;
    world.kill_operator().await;

    recover(&levels);
    world.start_operator_again().await;

    levels.stage.until_version("orders", 3).await;
    assert_eq!(levels.stage.registry.level(&levels.subject).await, None);
    levels.until_loosened("schema", "from BACKWARD to NONE").await;
    end_without_blame(levels.stage).await;
}

#[rstest]
#[case::kafka_is_down("kafka", Fault::Queue)]
#[case::leader_does_not_answer("leader", Fault::Reply(Answer::error(500, 50003, "Error while forwarding")))]
#[tokio::test]
async fn unanswered_writes_do_not_stall_a_schema(#[case] name: &str, #[case] fault: Fault) {
    let levels = start(shared().await, &format!("late-outage-{name}")).await;
    levels.fake.fail(REGISTER, 3, fault);

    levels.stage.register("orders", WITH_COUPON, 2).await;

    let history = levels.stage.record.history("Schema", "orders");
    assert!(history.iter().any(|snapshot| snapshot.message().contains("may still arrive")));
    assert!(
        history.iter().all(|snapshot| !snapshot.is("Stalled") && !snapshot.message().contains("nothing was written"))
    );
    levels.stage.end().await;
}

#[tokio::test]
async fn follower_goes_on_after_a_crash_during_its_write() {
    let world = World::lease("late-follower").await;
    let levels = start(&world, "late-follower").await;
    let stage = &levels.stage;
    let money = stage.subject("money");
    let publish = |fields| {
        let body = json!({"schema": record("Money", fields)});
        assert_eq!(levels.fake.behind("POST", &format!("/subjects/{money}/versions"), body).status, 200);
    };
    publish("cents:long");
    let references = json!([{"name": "Money", "subject": money, "version": "latest", "follow": "Always"}]);
    stage.apply_schema("bills", &record("Bill", "total:Money"), json!({"references": references})).await;
    stage.until_version("bills", 1).await;
    levels.fake.fail(REGISTER, 1, Fault::DoneNeverAnswer);
    publish("cents:long a:int=0");
    let is_stored =
        async || (stage.registry.versions(&stage.subject("bills")).await == [1, 2]).then_some(()).ok_or("no");
    until("version 2", TIMEOUT, is_stored).await;

    world.kill_operator().await;
    publish("cents:long a:int=0 b:int=0");
    world.start_operator_again().await;

    stage.until_version("bills", 3).await;
    end_without_blame(levels.stage).await;
}
