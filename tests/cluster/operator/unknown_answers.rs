//! A gateway's 4xx and Redpanda's missing leader decide nothing, and every resource recovers by itself.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::TIMEOUT;

use crate::behaviour::overrides::offered;
use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;

const REGISTER: &str = "POST /subjects/{}/versions";

fn reject(fake: &Fake, route: &str, status: u16) {
    fake.fail(route, usize::MAX, Fault::Reply(Answer::text(status, "text/html", "<html>Rejected</html>")));
}

fn assert_never_judged(stage: &Stage<'_>, kind: &'static str, name: &str) {
    for seen in stage.record.history(kind, name) {
        assert!(!seen.to_string().contains("Invalid") && !seen.to_string().contains("recreate"), "{seen}");
    }
}

#[rstest]
#[tokio::test]
async fn gateway_that_rejects_everything_is_reported_until_it_is_repaired(#[values(400, 404, 409)] status: u16) {
    let (stage, fake) = Stage::with_fake(&format!("gateway-all-{status}"), Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    stage.register("settled", V1, 1).await;
    reject(&fake, "*", status);

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.apply(&stage.config("payments", "FULL")).await;
    stage.apply(&stage.consumer("reader", json!({"subject": stage.subject("settled"), "schema": V1}))).await;

    let waiting = [("Schema", "orders"), ("SubjectConfig", "payments"), ("SchemaConsumer", "reader")];
    for (kind, name) in waiting {
        let seen = stage.until_message(kind, name, &format!("a web page (status {status})")).await;
        assert!(seen.reason() == "RegistryError" && !seen.is("Stalled"), "{seen}");
    }
    stage.until_registry_is("default", "False", "RegistryError").await;
    fake.heal();
    stage.until_version("orders", 2).await;
    stage.until_config_is("payments", "True", "InSync").await;
    stage.until_consumer_is("reader", "True", "Readable").await;
    stage.until_registry_is("default", "True", "Connected").await;
    waiting.into_iter().for_each(|(kind, name)| assert_never_judged(&stage, kind, name));
    assert_never_judged(&stage, "Schema", "settled");
    stage.end().await;
}

#[rstest]
#[tokio::test]
async fn write_that_a_gateway_rejects_is_retried(#[values(400, 413, 422)] status: u16) {
    let (stage, fake) = Stage::with_fake(&format!("gateway-write-{status}"), Flavour::Confluent).await;
    reject(&fake, REGISTER, status);
    reject(&fake, "PUT /config/{}", status);

    stage.apply(&stage.schema("orders", V1)).await;
    stage.apply(&stage.config("payments", "FULL")).await;

    for (kind, name) in [("Schema", "orders"), ("SubjectConfig", "payments")] {
        let seen = stage.until_message(kind, name, &format!("status {status}")).await;
        assert!(seen.reason() == "RegistryError" && !seen.is("Stalled"), "{seen}");
    }
    stage.until_registry_is("default", "True", "Connected").await;
    fake.heal();
    stage.until_version("orders", 1).await;
    stage.until_config_is("payments", "True", "InSync").await;
    stage.end().await;
}

#[tokio::test]
async fn override_that_a_gateway_rejects_lowers_the_level_again_only_on_request() {
    let (stage, fake) = Stage::with_fake("gateway-override", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    reject(&fake, REGISTER, 413);

    stage.apply_schema("orders", WITH_CURRENCY, block).await;

    stage.until_message("Schema", "orders", "set the annotation schemaregistrar.dev/reconcile-requested-at").await;
    fake.clear_log();
    stage.pass_drift_checks().await;
    assert_eq!(fake.count("PUT /config/{}"), 0);

    fake.heal();
    let annotations = json!({"schemaregistrar.dev/reconcile-requested-at": "now"});
    stage.patch("Schema", "orders", json!({"metadata": {"annotations": annotations}})).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn global_level_that_a_gateway_rejects_stops_no_team() {
    let (stage, fake) = Stage::with_fake("gateway-global", Flavour::Confluent).await;
    reject(&fake, "PUT /config", 400);

    stage.connect(json!({"global": {"compatibility": "FULL"}})).await;

    stage.until_message("SchemaRegistry", "default", "status 400").await;
    stage.register("orders", V1, 1).await;
    fake.heal();
    stage.until_registry_is("default", "True", "Connected").await;
    assert!(String::from_utf8_lossy(&fake.behind("GET", "/config", json!(null)).body).contains("FULL"));
    stage.end().await;
}

#[rstest]
#[tokio::test]
async fn subject_that_a_gateway_rejects_stops_no_other(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let (stage, fake) = Stage::with_fake(&format!("gateway-subject-{flavour:?}").to_lowercase(), flavour).await;
    stage.register("orders", WITH_COUPON, 1).await;
    fake.ids_from(700);
    stage.register("rejected", V1, 1).await;
    reject(&fake, &stage.subject("rejected"), 400);
    reject(&fake, "700", 400);

    // That is the highest id, which is read before each write.
    stage.connect_and_wait(json!({"driftCheckSeconds": 6})).await;

    stage.register("payments", WITH_CURRENCY, 1).await;
    assert_eq!(stage.until_message("Schema", "rejected", "status 400").await.reason(), "RegistryError");
    fake.heal();
    stage.until_version("rejected", 1).await;
    stage.end().await;
}

/// Karapace deletes a subject although another one references it.
#[tokio::test]
async fn page_that_says_not_found_does_not_show_that_there_are_no_referrers() {
    let (stage, fake) = Stage::with_fake("gateway-referrers", Flavour::Karapace).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    reject(&fake, "GET /subjects/{}/versions/{}/referencedby", 404);

    stage.start_deleting("Schema", "orders").await;

    stage.until_message("Schema", "orders", "a web page (status 404)").await;
    assert_eq!(fake.count("DELETE /subjects/{}"), 0);
    fake.heal();
    stage.until_gone("Schema", "orders").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn one_write_without_a_leader_is_repeated() {
    let (stage, fake) = Stage::with_fake("leader-once", Flavour::Redpanda).await;
    fake.fail(REGISTER, 1, Fault::Reply(Answer::error(400, 40002, "RPC produce failed: cluster::errc::not_leader")));

    stage.register("orders", V1, 1).await;

    assert_never_judged(&stage, "Schema", "orders");
    stage.end().await;
}

#[tokio::test]
async fn redpanda_without_a_leader_is_an_outage() {
    let (stage, fake) = Stage::with_fake("leader-missing", Flavour::Redpanda).await;
    stage.register("orders", V1, 1).await;
    fake.deploy(Deployment { lacks_leader: true, ..Deployment::default() });

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;

    stage.until_schema_is("orders", "False", "RegistryUnavailable").await;
    stage.until("SchemaRegistry", "default", "an outage", TIMEOUT, |it| it.message().contains("has no leader")).await;
    fake.deploy(Deployment::default());
    stage.until_version("orders", 2).await;
    stage.until_registry_is("default", "True", "Connected").await;
    assert_never_judged(&stage, "Schema", "orders");
    stage.end().await;
}
