//! A consumer that names its pods holds a change until its new schema is rolled out.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;
use test_support::harness::{TIMEOUT, chart, until, until_next_second};

use crate::behaviour::consumers::{ORIGINAL, READS_USER_ID, RENAMED, hold_rename, order, reading, until_consumer};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::pods::pods_of;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

const READS_NEW_NAME: &str = r#"buyerId:string="""#;

fn invoicing(stage: &Stage<'_>, fields: &str, version: &str) -> Value {
    with_spec(reading(stage, "invoicing", fields, "Block"), pods_of("invoicing", version, 0))
}

async fn until_rollout_is(stage: &Stage<'_>, reason: &str) -> Arc<Snapshot> {
    let has_reason =
        |consumer: &Snapshot| consumer.condition("RolledOut").is_some_and(|found| found["reason"] == reason);
    until_consumer(stage, "invoicing", reason, |consumer| consumer.is("Ready") && has_reason(consumer)).await
}

/// Waits for this message. A registered version fails the test without a timeout.
async fn until_waiting(stage: &Stage<'_>, part: &str) -> Arc<Snapshot> {
    let is_decided = |orders: &Snapshot| orders.is("Ready") || orders.message().contains(part);
    let orders = stage.until("Schema", "orders", part, TIMEOUT, is_decided).await;
    assert_eq!(orders.reason(), "WaitingForConsumers", "{orders}");
    orders
}

/// Registers `orders`, and runs the pod `old` of its consumer.
async fn running(namespace: &str) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.run_pod("old", "invoicing", "1").await;
    stage.apply(&invoicing(&stage, READS_USER_ID, "1")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    (stage, fake)
}

#[tokio::test]
async fn failed_rollout_releases_nothing_and_a_good_one_releases_the_change() {
    let (stage, _fake) = running("rollout-failed").await;
    hold_rename(&stage).await;

    stage.create_pod("failing", "invoicing", "2").await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;

    let waiting = until_waiting(&stage, "pod old").await;
    let expected = r#"consumer "rollout-failed/invoicing" (#team-billing) is not rolled out, and may run code that reads field "user_id", which this version no longer writes; for that consumer, pod old may read with another schema, as spec.pods.current does not match; finish the rollout"#;
    assert_eq!(waiting.message(), expected);
    until_rollout_is(&stage, "RolloutPending").await;
    assert!(stage.kubectl("get rconsumer").await.contains("RolloutPending"));
    let workspace = Workspace::new();
    workspace.use_cluster(stage.world.server.admin());
    workspace.expect(&format!("usage {} --cluster", stage.subject("orders")), 0, "not rolled out").await;
    workspace.expect(&format!("usage {} --cluster --html usage.html", stage.subject("orders")), 0, "").await;
    assert!(workspace.read("usage.html").contains("not rolled out"));

    stage.apply(&invoicing(&stage, READS_USER_ID, "1")).await;
    stage.delete_pod("failing").await;
    stage.until_schema_is("orders", "False", "BreaksConsumers").await;

    stage.create_pod("new", "invoicing", "2").await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    stage.delete_pod("old").await;
    until_waiting(&stage, "pod new must become Ready").await;
    stage.make_pod_ready("new").await;

    stage.until_version("orders", 2).await;
    stage.until_event("SchemaConsumer", "invoicing", "Normal RolledOut").await;
    stage.end().await;
}

#[tokio::test]
async fn change_waits_for_min_ready_seconds() {
    let (stage, _fake) = running("rollout-min-ready").await;
    hold_rename(&stage).await;
    stage.run_pod("new", "invoicing", "2").await;
    let updated = |seconds| with_spec(invoicing(&stage, READS_NEW_NAME, "2"), pods_of("invoicing", "2", seconds));

    stage.apply(&updated(3600)).await;
    stage.delete_pod("old").await;

    until_waiting(&stage, "the rollout may be undone until").await;
    stage.apply(&updated(3)).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn pod_that_crashes_or_is_added_by_an_autoscaler_holds_nothing() {
    let (stage, _fake) = running("rollout-crashing").await;
    hold_rename(&stage).await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    stage.create_pod("unready", "invoicing", "2").await;
    stage.run_pod("new", "invoicing", "2").await;

    stage.delete_pod("old").await;

    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn idle_consumer_holds_only_the_fields_that_it_has_read() {
    let (stage, _fake) = running("rollout-idle").await;
    until_rollout_is(&stage, "RolledOut").await;
    stage.delete_pod("old").await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    until_rollout_is(&stage, "NoPods").await;

    stage.apply(&stage.schema("orders", &order(READS_USER_ID))).await;

    let without_id = stage.until_decided("Schema", "orders").await;
    assert!(without_id.is("Ready"), "{without_id}");
    stage.apply(&stage.schema("orders", &order(READS_NEW_NAME))).await;
    until_waiting(&stage, r#"reads field "user_id""#).await;
    stage.end().await;
}

#[tokio::test]
async fn holder_with_a_typo_in_its_subject_still_holds() {
    let (stage, _fake) = running("rollout-typo").await;
    hold_rename(&stage).await;
    let typo = json!({"subject": stage.subject("odrers")});

    stage.apply(&with_spec(invoicing(&stage, READS_NEW_NAME, "2"), typo)).await;

    stage.until_consumer_is("invoicing", "False", "SubjectMissing").await;
    // The edit makes the Schema decide again, now that the consumer has its status.
    stage.apply(&stage.schema("orders", &order(&format!("{RENAMED} note:int=0")))).await;
    until_waiting(&stage, "pod old").await;
    let shows_hold = |consumer: &Snapshot| consumer.text("/status/waitingChange/field") == "user_id";
    until_consumer(&stage, "invoicing", "holding", shows_hold).await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    stage.run_pod("new", "invoicing", "2").await;
    stage.delete_pod("old").await;
    stage.until_version("orders", 2).await;
    // The vetting assumes that a subject is never edited.
    stage.end_without_vetting().await;
}

/// Waits until the newest event of a resource contains `part`.
async fn until_last_event(stage: &Stage<'_>, name: &str, part: &str) {
    let list = format!("get events --field-selector=involvedObject.name={name} --sort-by=.metadata.resourceVersion");
    until(&format!("the last event of {name} to say {part:?}"), TIMEOUT, async || {
        let events = stage.kubectl(&list).await;
        if events.lines().last().is_some_and(|last| last.contains(part)) { Ok(()) } else { Err(events) }
    })
    .await;
}

#[tokio::test]
async fn last_event_says_what_a_change_waits_for() {
    let (stage, _fake) = running("rollout-events").await;
    hold_rename(&stage).await;
    let until_both_say = async |part: &str| {
        until_last_event(&stage, "orders", part).await;
        until_last_event(&stage, "invoicing", part).await;
    };

    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    until_both_say("pod old may read with another schema").await;

    stage.create_pod("new", "invoicing", "2").await;
    stage.delete_pod("old").await;
    until_both_say("pod new must become Ready").await;

    stage.apply(&stage.schema("orders", &order(ORIGINAL))).await;
    until_last_event(&stage, "orders", "InSync").await;
    until_last_event(&stage, "invoicing", "NoChangeWaiting").await;
    stage.end().await;
}

#[tokio::test]
async fn selector_that_omits_the_primary_pods_of_flagger_gets_a_warning() {
    let (stage, _fake) = running("rollout-flagger").await;
    stage.run_pod("serving", "invoicing-primary", "0").await;

    let mut consumer = invoicing(&stage, "id:string", "2");
    stage.apply(&consumer).await;

    let warned = until_rollout_is(&stage, "RolloutPending").await;
    assert_eq!(warned.text("/status/advice/0/code"), "PodsNotSelected", "{warned}");
    stage.until_event("SchemaConsumer", "invoicing", "Warning PodsNotSelected").await;
    let both = json!({"key": "app", "operator": "In", "values": ["invoicing", "invoicing-primary"]});
    consumer["spec"]["pods"]["selector"] = json!({"matchExpressions": [both]});
    stage.apply(&consumer).await;
    let corrected = until_rollout_is(&stage, "RolloutPending").await;
    assert!(corrected.object["status"]["advice"].is_null(), "{corrected}");
    stage.end().await;
}

#[tokio::test]
async fn without_a_new_label_only_pods_from_after_the_edit_count() {
    let (stage, _fake) = running("rollout-same-label").await;
    hold_rename(&stage).await;

    stage.apply(&invoicing(&stage, READS_NEW_NAME, "1")).await;

    let waiting = until_waiting(&stage, "pod old existed before the schema was edited").await;
    // A restart of an Argo Rollout keeps its template.
    assert!(waiting.message().contains("change an annotation of its pod template"), "{waiting}");
    until_rollout_is(&stage, "RolloutPending").await;
    until_next_second().await;
    stage.run_pod("new", "invoicing", "1").await;
    stage.delete_pod("old").await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn pods_that_are_first_named_together_with_an_edit_read_with_the_earlier_text() {
    let (stage, _fake) = running("rollout-named-late").await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    hold_rename(&stage).await;
    let pods = json!({"pods": {"selector": {"matchLabels": {"app": "invoicing"}}, "minReadySeconds": 0}});

    stage.apply(&with_spec(reading(&stage, "invoicing", READS_NEW_NAME, "Block"), pods)).await;

    until_waiting(&stage, "pod old existed before the schema was edited").await;
    stage.end().await;
}

#[tokio::test]
async fn pod_of_an_earlier_text_holds_a_change_before_the_consumer_has_noticed_it() {
    let (stage, _fake) = running("rollout-undone").await;
    stage.run_pod("new", "invoicing", "2").await;
    stage.delete_pod("old").await;
    stage.set_timings(|timings| timings.pod_poll = crate::fixture::timings::NEVER);
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    until_rollout_is(&stage, "RolledOut").await;

    stage.run_pod("undone", "invoicing", "1").await;
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;

    until_waiting(&stage, "pod undone").await;
    until_rollout_is(&stage, "RolloutPending").await;
    stage.end().await;
}

#[tokio::test]
async fn without_any_pod_a_risky_change_stalls_unless_the_text_was_rolled_out() {
    let (stage, _fake) = running("rollout-no-pods").await;
    until_rollout_is(&stage, "RolledOut").await;
    stage.delete_pod("old").await;
    stage.register("orders", &order(READS_USER_ID), 2).await;

    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;
    until_rollout_is(&stage, "NoPods").await;

    stage.register("orders", &order(&format!("{READS_USER_ID} note:int=0")), 3).await;
    stage.apply(&stage.schema("orders", &order(READS_NEW_NAME))).await;
    assert!(until_waiting(&stage, "remove spec.pods").await.is("Stalled"));
    stage.apply(&reading(&stage, "invoicing", READS_NEW_NAME, "Block")).await;
    stage.until_version("orders", 4).await;
    stage.end().await;
}

#[tokio::test]
async fn operator_that_may_not_list_pods_works_and_says_what_is_missing() {
    let (world, fake) = (World::lease_and_discard("rollout-forbidden").await, Fake::start(Flavour::Confluent).await);
    let roles = world.server.kubectl(&["get", "clusterrole", "--output=name"], "").await.ok();
    let role = roles.lines().find(|name| name.contains(chart::NAME)).expect("the chart has a ClusterRole");
    let mut released: Value = world.server.kubectl(&["get", role, "--output=json"], "").await.ok().parse().unwrap();
    released["rules"].as_array_mut().unwrap().retain(|rule| rule["resources"] != json!(["pods"]));
    world.server.kubectl(&["replace", "-f-"], &released.to_string()).await.ok();
    let stage = Stage::bare(&world, "rollout-forbidden", &fake.url()).await;
    stage.connect_and_wait(json!({})).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    hold_rename(&stage).await;
    assert!(world.asked_by_operator().iter().all(|entry| entry.resource != "pods"), "no consumer names pods");

    stage.run_pod("new", "invoicing", "2").await;
    stage.apply(&invoicing(&stage, READS_NEW_NAME, "2")).await;

    assert!(until_waiting(&stage, "rbac.readPods: true").await.is("Stalled"));
    until_rollout_is(&stage, "PodsUnknown").await;
    stage.until_event("SchemaConsumer", "invoicing", "Warning PodsUnknown").await;
    stage.apply(&reading(&stage, "invoicing", READS_NEW_NAME, "Block")).await;
    stage.until_version("orders", 2).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    world.excuse_forbidden();
    stage.end().await;
}

#[tokio::test]
async fn generated_consumer_is_up_to_date_in_the_namespace_of_the_cluster() {
    let (stage, _fake) = Stage::with_fake("rollout-generated", Flavour::Confluent).await;
    let workspace = Workspace::new();
    workspace.use_cluster(stage.world.server.admin());
    workspace.write("registrar.yaml", "output: out\nconsumers: [{file: order.avsc, subject: generated-value}]");
    workspace.write("order.avsc", order(READS_USER_ID));
    workspace.expect("generate", 0, "written").await;

    let output = workspace.expect("check --cluster", 0, "").await;

    assert!(!output.contains("StaleOutput"), "{output}");
    stage.end().await;
}
