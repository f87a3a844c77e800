//! Deletion policies never keep a namespace from being deleted.
//!
//! Kubernetes deletes a namespace with dozens of requests in turn, so these tests keep off the busy shared control plane.
//! Unit tests check the time limits: those of `reconcile::common::deletion` and `controller::report::termination`.

use serde_json::json;
use test_support::fake::{Fake, Fault, Flavour};

use crate::behaviour::deletion::register_pair;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::{BRIEF, NEVER};
use crate::fixture::world::World;

async fn connected<'world>(world: &'world World, namespace: &str) -> (Stage<'world>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.connect_and_wait(json!({})).await;
    (stage, fake)
}

async fn delete_namespace(world: &World, policy: &str, outage: &str) {
    let (stage, fake) = connected(world, &format!("delete-{}-{outage}", policy.to_lowercase())).await;
    stage.apply_secret("key", json!({"key": "value"})).await;
    stage
        .connect_and_wait(json!({"headers": [{"name": "X-Key", "secretKeyRef": {"name": "key", "key": "key"}}]}))
        .await;
    if outage != "up" {
        stage.set_timings(|timings| {
            timings.deletion_short_wait = BRIEF;
            timings.deletion_attempt = BRIEF;
            timings.terminating_attempt = BRIEF;
        });
    }
    stage.apply(&with_spec(stage.config("orders", "FULL"), json!({"deletionPolicy": "Reset"}))).await;
    register_pair(&stage, policy).await;
    stage.until_config_is("orders", "True", "InSync").await;
    match outage {
        "down" => fake.stop(),
        "hanging" => ["GET /subjects/{}/versions", "GET /config/{}"]
            .iter()
            .for_each(|it| fake.fail(it, usize::MAX, Fault::NeverAnswer)),
        _ => {}
    }
    stage.delete_namespace().await;
    assert_eq!(
        fake.backup().is_live(&stage.subject("orders")),
        policy == "Retain" || outage != "up",
        "{}",
        stage.namespace
    );
    if outage != "up" {
        let events = events_of_namespace(&stage).await;
        assert!(events.contains("LeftInRegistry") && events.contains(&stage.subject("orders")), "{events}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn namespace_is_deleted_under_any_policy_and_outage() {
    let world = World::lease("deleted-namespaces").await;
    let cases = ["Retain", "SoftDelete", "HardDelete"]
        .map(|policy| ["up", "down", "hanging"].map(|outage| Box::pin(delete_namespace(&world, policy, outage))));
    futures::future::join_all(cases.into_iter().flatten()).await;
}

/// A reconcile that was running when the deletion began would otherwise wait for its request to time out. This test
/// keeps the timings that users get.
#[tokio::test]
async fn running_reconcile_does_not_delay_the_deletion_of_its_namespace() {
    const LATEST: &str = "GET /subjects/{}/versions/latest";
    const CONFIG: &str = "GET /config/{}";
    let world = World::lease("delete-while-running").await;
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(&world, "delete-while-running", &fake.url()).await.with_real_timings();
    stage.connect_and_wait(json!({})).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.apply_config("payments", json!({"compatibility": "FULL", "deletionPolicy": "Reset"})).await;
    stage.until_all_are_ready(2).await;
    fake.clear_log();
    fake.fail("*", usize::MAX, Fault::NeverAnswer);
    stage.patch("Schema", "orders", json!({"spec": {"schema": WITH_COUPON}})).await;
    stage.patch("SubjectConfig", "payments", json!({"spec": {"compatibility": "FORWARD"}})).await;
    fake.until_count(LATEST, 1).await;
    fake.until_count(CONFIG, 1).await;

    stage.delete_namespace().await;

    // A request that had run into its timeout would be in the log. An abandoned one is not.
    let log = world.log();
    assert_eq!(log.lines().find(|line| line.contains("registry call: no_answer")), None);
    assert!(fake.backup().is_live(&stage.subject("orders")));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn abandoned_registration_that_arrives_after_the_cleanup_is_reported() {
    const REGISTER: &str = "POST /subjects/{}/versions";
    let world = World::lease("delete-late-write").await;
    let (stage, fake) = connected(&world, "delete-late-write").await;
    stage.set_timings(|timings| {
        timings.terminating_attempt = BRIEF * 3;
        timings.late_write_window = NEVER;
    });
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    fake.fail(REGISTER, 1, Fault::NeverAnswer);
    stage.patch("Schema", "orders", json!({"spec": {"schema": WITH_COUPON}})).await;
    fake.until_count(REGISTER, 2).await;

    let arrive_late = async {
        stage.until_message("Schema", "orders", "may still arrive").await;
        fake.behind("POST", &format!("/subjects/{}/versions", stage.subject("orders")), json!({"schema": WITH_COUPON}));
    };
    tokio::join!(stage.delete_namespace(), arrive_late);

    let events = events_of_namespace(&stage).await;
    assert!(events.contains("LeftInRegistry") && !events.contains("CleanedUp"), "{events}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn reset_confirms_a_missing_config_after_an_abandoned_reconcile() {
    const CONFIG: &str = "GET /config/{}";
    let world = World::lease("delete-stale-config").await;
    let (stage, fake) = connected(&world, "delete-stale-config").await;
    stage.set_timings(|timings| timings.terminating_attempt = BRIEF * 3);
    stage.apply_config("orders", json!({"compatibility": "FULL", "deletionPolicy": "Reset"})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    fake.clear_log();
    fake.fail(CONFIG, 1, Fault::NeverAnswer);
    stage.patch("SubjectConfig", "orders", json!({"spec": {"compatibility": "FORWARD"}})).await;
    fake.until_count(CONFIG, 1).await;
    fake.behind("DELETE", &format!("/config/{}", stage.subject("orders")), json!(null));

    stage.delete_namespace().await;

    let snapshots = stage.record.all();
    assert!(snapshots.iter().any(|snapshot| snapshot.message().contains("no config for it; confirming that")));
    stage.end_without_vetting().await;
}

async fn events_of_namespace(stage: &Stage<'_>) -> String {
    stage.kubectl(&format!("get events -A --field-selector=involvedObject.name={}", stage.namespace)).await
}
