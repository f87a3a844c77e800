//! Consumers under faults and restarts.

use std::time::Duration;

use serde_json::json;
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::behaviour::consumers::{
    ORIGINAL, READS_USER_ID, RENAMED, order, reading, register_with_consumer, until_consumer, until_held,
};
use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::{BRIEF, NEVER};
use crate::fixture::world::{World, shared};

async fn confluent() -> Fake {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    fake
}

async fn connected<'a>(world: &'a World, namespace: &str, fake: &Fake) -> Stage<'a> {
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.connect(json!({})).await;
    stage
}

#[tokio::test]
async fn restart_neither_unblocks_a_change_nor_rewrites_a_status() {
    let (world, fake) = (World::lease("consumers-restart").await, confluent().await);
    let stage = connected(&world, "consumers-restart", &fake).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    // More than a Schema's status lists, and more than one page of the initial list.
    let names: Vec<_> = (0..120).map(|at| format!("reader-{at:03}")).collect();
    world.kill_operator().await;
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    stage.apply_all(&names.iter().map(|it| reading(&stage, it, READS_USER_ID, "Block")).collect::<Vec<_>>()).await;
    fake.clear_log();

    world.start_operator_again().await;

    let held = until_held(&stage, "orders").await;
    let consumers = &held.object["status"]["consumers"];
    assert_eq!((&consumers["brokenCount"], consumers["broken"].as_array().unwrap().len()), (&json!(120), 10));
    assert!(held.message().ends_with("(and 119 more consumers; see status.consumers)"), "{held}");
    for name in &names {
        until_consumer(&stage, name, "holding", |it| {
            it.is("Ready") && it.object["status"]["waitingChange"].is_object()
        })
        .await;
    }
    assert!(fake.log().len() < 120, "the consumers share their reads, but {} requests were made", fake.log().len());
    // It may still retry a status write that timed out although it was stored.
    world.kill_operator().await;
    let recorded = stage.record.all().len();

    world.start_operator_again().await;
    world.operator().await.ready(TIMEOUT).await;

    until("every resource to be reconciled", TIMEOUT, async || {
        let reconciles =
            async |kind: &str| world.operator().await.metric(&format!("reconciles_total{{kind=\"{kind}\"")).await;
        (reconciles("SchemaConsumer").await >= 120.0 && reconciles("Schema").await >= 1.0).then_some(()).ok_or("fewer")
    })
    .await;
    assert_eq!(stage.record.all().len(), recorded, "{}", stage.record.all().last().unwrap());
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn converged_consumers_of_a_managed_subject_cause_no_request_and_no_write() {
    let (stage, fake) = Stage::with_fake("consumers-quiet", Flavour::Confluent).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.register("unread", &order(ORIGINAL), 1).await;
    for at in 0..5 {
        stage.apply(&reading(&stage, &format!("reader-{at}"), READS_USER_ID, "Block")).await;
        stage.until_consumer_is(&format!("reader-{at}"), "True", "Readable").await;
    }
    stage.until("Schema", "orders", "counting", TIMEOUT, |it| it.object["status"]["consumers"]["count"] == 5).await;
    stage.pass_drift_checks().await;
    let recorded = stage.record.all().len();
    fake.clear_log();

    // Each Schema is reconciled in full once in six drift checks. Polling for consumers would add a request to each.
    const CHECKS: usize = 12;
    fake.until_count("GET /config", CHECKS + 1).await;

    // Each check also reads one version with the highest id, which these two subjects share.
    let mut log = fake.log();
    let id_reads = log.extract_if(.., |logged| logged.request.path.last().is_some_and(|last| last == "1")).count();
    assert!(id_reads < 2 * CHECKS, "{id_reads} reads of a version");
    let requests =
        |name: &str| log.iter().filter(|logged| logged.request.subject() == Some(&stage.subject(name))).count();
    assert!(requests("orders") < requests("unread") + CHECKS, "{} and {}", requests("orders"), requests("unread"));
    assert_eq!(stage.record.all().len(), recorded);
    assert_eq!(stage.all_events().await, Vec::<String>::new());
    stage.end().await;
}

#[tokio::test]
async fn new_consumers_of_a_managed_subject_share_their_requests() {
    const CONSUMERS: usize = 20;
    let fake = confluent().await;
    let stage = connected(shared().await, "consumers-new", &fake).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    fake.clear_log();

    for index in 0..CONSUMERS {
        let name = format!("reader-{index}");
        stage.apply(&reading(&stage, &name, READS_USER_ID, "Block")).await;
        stage.until_consumer_is(&name, "True", "Readable").await;
    }

    let counts_all = |orders: &Snapshot| orders.object["status"]["consumers"]["count"] == CONSUMERS;
    stage.until("Schema", "orders", "counting", TIMEOUT, counts_all).await;
    assert!(fake.log().len() < CONSUMERS, "{} requests", fake.log().len());
    stage.end().await;
}

#[tokio::test]
async fn a_ready_consumer_keeps_its_status_during_an_outage_and_a_new_one_waits() {
    let (stage, fake) = Stage::with_fake("consumers-outage", Flavour::Confluent).await;
    stage.registry.register(&stage.subject("orders"), "AVRO", &order(ORIGINAL)).await.ok();
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Warn")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    fake.stop();
    stage.apply(&reading(&stage, "shipping", READS_USER_ID, "Warn")).await;

    stage.until_consumer_is("shipping", "False", "RegistryUnavailable").await;
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;
    fake.restart().await;
    stage.until_consumer_is("shipping", "True", "Readable").await;
    assert!(stage.record.history("SchemaConsumer", "invoicing").iter().all(|it| it.state("Ready") != "False"));
    stage.end().await;
}

#[tokio::test]
async fn a_consumer_notices_that_its_oldest_version_was_deleted() {
    let (stage, fake) = Stage::with_fake("consumers-oldest", Flavour::Confluent).await;
    stage.register("orders", &order("id:string"), 1).await;
    stage.register("orders", &order(ORIGINAL), 2).await;
    stage.apply(&with_spec(reading(&stage, "invoicing", "id:string", "Block"), json!({"oldestVersion": 1}))).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.pass_drift_checks().await;
    stage.vet().await;

    fake.behind("DELETE", &format!("/subjects/{}/versions/1", stage.subject("orders")), json!(null));

    stage.until_consumer_is("invoicing", "False", "VersionMissing").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_cluster_registry_grants_blocking_by_namespace_label() {
    let (world, fake) = (World::lease("consumers-shared").await, confluent().await);
    let (shop, billing) =
        (Stage::bare(&world, "consumers-shop", &fake.url()).await, Stage::bare(&world, "billing", &fake.url()).await);
    let access = json!([
        {"namespaceSelector": {}, "subjects": ["shop.*"]},
        {"namespaceSelector": {"matchLabels": {"tier": "critical"}}, "resources": ["SchemaConsumer"], "allow": {"block": true}},
    ]);
    shop.apply_all(&[shop.resource("ClusterSchemaRegistry", "main", json!({"urls": [fake.url()], "access": access}))])
        .await;
    let shared = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}, "subject": "shop.orders"});
    shop.apply_schema("orders", &order(ORIGINAL), shared.clone()).await;
    shop.until_version("orders", 1).await;
    billing.apply(&with_spec(reading(&billing, "invoicing", READS_USER_ID, "Block"), shared.clone())).await;
    let acts_as = async |enforcement: &str| {
        until_consumer(&billing, "invoicing", enforcement, |it| it.text("/status/enforcement") == enforcement).await;
    };
    acts_as("Warn").await;
    billing.until_event("SchemaConsumer", "invoicing", "Warning BlockNotAllowed").await;

    let mut by_default = with_spec(reading(&billing, "reports", ORIGINAL, "Warn"), shared.clone());
    by_default["spec"].as_object_mut().expect("a spec").remove("enforcement");
    billing.apply(&by_default).await;
    let says_so = |it: &Snapshot| it.advice("BlockNotAllowed").is_some_and(|advice| advice.contains("only warns"));
    until_consumer(&billing, "reports", "told that it only warns", says_so).await;
    billing.delete("SchemaConsumer", "reports").await;

    billing.kubectl("label namespace billing tier=critical").await;

    acts_as("Block").await;
    shop.apply_schema("orders", &order(RENAMED), shared).await;
    until_held(&shop, "orders").await;

    billing.kubectl("label namespace billing tier-").await;

    shop.until_version("orders", 2).await;
    shop.until_event("Schema", "orders", "Warning BreaksConsumer:").await;
    let operator = world.operator().await;
    for series in [
        "consumer_breaks_total{outcome=\"held\"}",
        "consumer_breaks_total{outcome=\"registered\"}",
        "resources{kind=\"SchemaConsumer\"",
    ] {
        assert_eq!(operator.metric(series).await, 1.0, "{series}");
    }
    drop(operator);
    tokio::join!(shop.end(), billing.end());
}

#[tokio::test]
async fn recreated_consumer_keeps_blocking_a_change_and_a_deletion() {
    let (stage, fake) = Stage::with_fake("consumers-replaced", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.register("orders", &order(ORIGINAL), 1).await;
    let create = async |name: &str, grace: Duration| {
        stage.set_timings(|timings| timings.grace = grace);
        stage.apply(&reading(&stage, name, READS_USER_ID, "Block")).await;
        stage.set_timings(|timings| timings.grace = BRIEF);
        until_consumer(&stage, name, "blocking", |consumer| consumer.text("/status/enforcement") == "Block").await;
    };
    let assert_unchanged = async || {
        stage.pass_drift_checks().await;
        assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    };
    let replace = async || {
        stage.delete("SchemaConsumer", "invoicing").await;
        assert_unchanged().await;
        create("invoicing", NEVER).await;
        // The last deleted consumer decides how long the subject waits for a replacement, so this ends the wait.
        create("passing", Duration::ZERO).await;
        stage.delete("SchemaConsumer", "passing").await;
        assert_unchanged().await;
    };
    create("invoicing", NEVER).await;
    stage.apply_schema("orders", &order(RENAMED), json!({"deletionPolicy": "SoftDelete"})).await;
    until_held(&stage, "orders").await;

    replace().await;
    stage.try_delete("Schema", "orders").await.expect("the Schema stays");
    replace().await;

    create("invoicing", BRIEF).await;
    stage.delete("SchemaConsumer", "invoicing").await;
    stage.until_gone("Schema", "orders").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_that_is_deleted_during_a_reconcile_still_gets_time_to_be_recreated() {
    const LOOKUP: &str = "POST /subjects/{}";
    let (stage, fake) = Stage::with_fake("consumers-replaced-meanwhile", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.set_timings(|timings| timings.grace = NEVER);
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    until_consumer(&stage, "invoicing", "blocking", |consumer| consumer.text("/status/enforcement") == "Block").await;
    stage.set_timings(|timings| timings.grace = BRIEF);
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    until_held(&stage, "orders").await;

    fake.clear_log();
    fake.fail(LOOKUP, usize::MAX, Fault::Hold);
    stage.retime(&[("Schema", "orders")], |timings| timings.grace = Duration::ZERO).await;
    fake.until_count(LOOKUP, 1).await;
    stage.delete("SchemaConsumer", "invoicing").await;
    // One watch delivers both, so the operator has seen the deletion once it reports on this consumer.
    let witness = json!({"subject": stage.subject("other"), "schema": order(ORIGINAL)});
    stage.apply(&stage.resource("SchemaConsumer", "witness", witness)).await;
    stage.until("SchemaConsumer", "witness", "observed", TIMEOUT, |_| true).await;
    fake.heal();
    fake.release();

    stage.pass_drift_checks().await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[rstest::rstest]
#[tokio::test]
async fn consumer_without_its_registry_stops_showing_the_change_of_a_deleted_schema(
    #[values("Retain", "SoftDelete")] policy: &str,
) {
    let fake = confluent().await;
    let stage = connected(shared().await, &format!("consumer-outlives-{}", policy.to_lowercase()), &fake).await;
    register_with_consumer(&stage, "Block").await;
    let absent = json!({"registryRef": {"name": "absent"}});
    stage.apply(&with_spec(reading(&stage, "invoicing", READS_USER_ID, "Block"), absent)).await;
    stage.retime(&[("SchemaConsumer", "invoicing")], |timings| timings.missing_timeout = BRIEF).await;
    stage.apply_schema("orders", &order(RENAMED), json!({"deletionPolicy": policy})).await;
    let holds = |consumer: &Snapshot| consumer.object["status"]["waitingChange"].is_object();
    until_consumer(&stage, "invoicing", "holding", |consumer| holds(consumer) && consumer.is("Stalled")).await;

    stage.start_deleting("Schema", "orders").await;

    until_consumer(&stage, "invoicing", "holding nothing", |consumer| !holds(consumer)).await;
    stage.delete("SchemaConsumer", "invoicing").await;
    stage.until_gone("Schema", "orders").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_of_a_transient_subject_is_ready_until_a_version_breaks_it() {
    let (stage, _fake) = Stage::with_fake("consumers-transient", Flavour::Confluent).await;
    stage.connect_and_wait(json!({"transientSubjects": ["*"]})).await;

    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Warn")).await;
    stage.until_consumer_is("invoicing", "True", "SubjectMissing").await;

    stage.registry.register(&stage.subject("orders"), "AVRO", r#""string""#).await.ok();
    stage.until_consumer_is("invoicing", "False", "Unreadable").await;
    stage.end().await;
}
