//! Listings of large registries.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::shared;

#[tokio::test]
async fn subject_behind_a_page_of_hidden_ones_is_found() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.deploy(Deployment { filtered_prefix: Some("hidden"), ..Deployment::default() });
    for subject in (0..1000).map(|number| format!("hidden-{number}")).chain(["orders-value".to_owned()]) {
        fake.store_verbatim(&subject, "AVRO", &record("Order", "id:int"));
    }

    let workspace = Workspace::new();
    workspace.expect(&format!("export --dir out --registry {}", fake.url()), 0, "").await;

    assert!(workspace.0.join("out/orders-value.yaml").exists());
}

fn beyond_the_size_limit() -> Fault {
    Fault::Endless
}

fn of_20_000_versions() -> Fault {
    Fault::Reply(Answer::ok(json!([{"subject": "other", "version": 20_000, "id": 1, "schema": "\"int\""}])))
}

#[rstest]
#[case::karapace(Flavour::Karapace, beyond_the_size_limit())]
#[ignore = "too slow for CI; make test-long runs it"]
#[case::confluent(Flavour::Confluent, of_20_000_versions())]
#[tokio::test]
async fn drift_checks_do_not_repeat_a_listing_that_costs_too_much(#[case] flavour: Flavour, #[case] listing: Fault) {
    /// The fewest for which the operator lists.
    const SCHEMAS: usize = 200;
    let fake = Fake::start(flavour).await;
    let stage = Stage::bare(shared().await, &format!("listing-{flavour:?}").to_lowercase(), &fake.url()).await;
    stage.set_timings(|timings| timings.drift_check = None);
    stage.connect_and_wait(json!({"identity": stage.namespace, "disposable": true})).await;
    let schema = |number| stage.schema(&format!("s{number}"), r#""int""#);
    stage.apply_all(&Vec::from_iter((0..SCHEMAS).map(schema))).await;
    stage.until_all_are_ready(SCHEMAS).await;
    fake.clear_log();
    fake.fail("GET /schemas", 1, listing);

    stage.patch("SchemaRegistry", "default", json!({"spec": {"driftCheckSeconds": SHORTEST_DRIFT_CHECK}})).await;

    // A listing would spare the Schemas these reads.
    fake.until_count("GET /subjects/{}/versions", SCHEMAS + 1).await;
    let log = fake.log();
    let listings =
        log.iter().filter(|logged| logged.request.flag("latestOnly") && logged.request.param("offset") == Some("0"));
    assert_eq!(listings.count(), 1);
    stage.end_without_vetting().await;
}
