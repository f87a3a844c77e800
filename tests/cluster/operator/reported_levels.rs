//! Status shows the effective level, or none, where the global level does not determine it.

use std::time::Duration;

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::{World, shared};

const LEVEL: &str = "/status/compatibility/level";

/// Karapace reveals an inherited level only for a subject that exists.
#[tokio::test]
async fn no_level_is_guessed_for_an_account_that_may_not_read_the_global_one() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.behind("PUT", "/config", json!({"compatibility": "FULL"}));
    fake.fail("GET /config", usize::MAX, Fault::Reply(Answer::error(403, 403, "Forbidden")));
    let stage = Stage::bare(shared().await, "unread-global", &fake.url()).await;
    stage.connect(json!({})).await;

    stage.register("orders", V1, 1).await;
    stage.apply_config("unused", json!({})).await;
    stage.until_decided("SubjectConfig", "unused").await;

    let all = stage.record.all();
    let guessed = all.iter().filter(|it| !["FULL", ""].contains(&it.text(LEVEL)));
    assert_eq!(guessed.map(|it| format!("{} {}", it.kind, it.text(LEVEL))).collect::<Vec<_>>(), [""; 0]);
    let orders = stage.until_version("orders", 1).await;
    assert!(orders.text(LEVEL) == "FULL" || orders.text("/status/compatibility/levelSource") == "Unknown", "{orders}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_context_does_not_show_the_global_settings_that_it_does_not_inherit() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "context-apart", &fake.url()).await;
    fake.behind("PUT", "/config", json!({"compatibility": "FULL"}));
    fake.behind("PUT", "/mode", json!({"mode": "READONLY"}));

    stage.connect_in_context(json!({})).await;

    let registry = stage.until_registry_is("default", "True", "Connected").await;
    assert_eq!((registry.text("/status/compatibility"), registry.text("/status/mode")), ("BACKWARD", "READWRITE"));
    stage.end().await;
}

/// A replica is normally read-only, and its settings arrive by replication.
#[tokio::test]
async fn a_read_only_replica_waits_for_a_level_instead_of_asking_to_lift_the_mode() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.behind("PUT", "/mode", json!({"mode": "READONLY"}));
    let stage = Stage::bare(shared().await, "read-only-replica", &fake.url()).await;
    stage.connect(json!({"role": "Replica"})).await;
    stage.until_registry_is("default", "True", "Connected").await;

    stage.apply(&stage.config("orders", "FULL")).await;

    stage.until_config_is("orders", "False", "AwaitingReplication").await;
    stage.end_without_vetting().await;
}

/// With 200 or more Schemas, a restart verifies them by a bulk read, which does not include levels.
#[tokio::test]
async fn levels_that_changed_during_a_restart_are_found_within_a_drift_interval() {
    const SCHEMAS: usize = 200;
    let (world, fake) = (World::lease("restart-levels").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "restart-levels", &fake.url()).await;
    stage.connect(json!({})).await;
    let names: Vec<_> = (0..SCHEMAS).map(|number| format!("orders-{number}")).collect();
    let mut schemas: Vec<_> = names.iter().map(|name| stage.schema(name, V1)).collect();
    schemas[0] = with_spec(schemas[0].take(), json!({"compatibility": "FULL"}));
    stage.apply_all(&schemas).await;
    stage.until_all_are_ready(SCHEMAS).await;

    world.kill_operator().await;
    // Change so many levels that the periodic full reconciles cannot find all of them by chance.
    let (declared, undeclared) = (&names[0], &names[1..30]);
    for name in undeclared.iter().chain([declared]) {
        stage.registry.set_level(&stage.subject(name), "NONE").await;
    }
    // Long enough for the bulk read to come first. Otherwise each Schema is read in full, which also passes.
    stage.set_timings(|timings| timings.drift_check = Some(Duration::from_secs(5)));
    stage.connect(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK})).await;
    // The probe reads the global mode, and so does each drift check before it reads any subject.
    fake.clear_log();
    fake.fail("GET /mode", 1, Fault::Delay(Duration::ZERO));
    fake.fail("GET /mode", usize::MAX, Fault::Hold);
    world.start_operator_again().await;
    fake.until_count("GET /mode", 2).await;

    fake.release();

    until("one drift check to report or restore the levels", TIMEOUT, async || {
        let is_stale = |name: &&String| stage.settled("Schema", name, |it| it.text(LEVEL) == "NONE").is_err();
        match (undeclared.iter().filter(is_stale).count(), stage.registry.level(&stage.subject(declared)).await) {
            (0, Some(level)) if level == "FULL" => Ok(()),
            (stale, level) => Err(format!("{stale} statuses are stale, and the declared FULL is {level:?}")),
        }
    })
    .await;
    stage.end_without_vetting().await;
}
