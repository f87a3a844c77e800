//! Many resources at once.

use std::time::Duration;

use serde_json::json;
use test_support::fake::{Fake, Flavour, Logged};
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, until};

use super::size;
use crate::behaviour::commands::export_and_adopt;
use crate::behaviour::references::node;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

#[tokio::test]
async fn a_graph_of_five_layers_converges_in_random_order() {
    let width = size(10, 40);
    let stage = Stage::new("refs-graph").await;
    let mut random = fastrand::Rng::with_seed(1);
    let names: Vec<String> = (0..5 * width).map(|at| format!("n{at}")).collect();
    let layers: Vec<_> = names.chunks(width).collect();
    let mut all = Vec::new();
    for (at, name) in names.iter().enumerate() {
        let below = (at / width).checked_sub(1).map_or(&[][..], |depth| layers[depth]);
        all.push(node(&stage, name, &random.choose_multiple(below.iter().map(String::as_str), 2), 0, "Always"));
    }
    random.shuffle(&mut all);
    stage.apply_all(&all).await;
    for name in &names {
        stage.until_version(name, 1).await;
        assert_eq!(stage.registry.versions(&stage.subject(name)).await, [1]);
    }
    stage.end().await;
}

/// With `SCALE_KARAPACE_URL`, only the restart is tested, on that registry.
#[tokio::test]
async fn restart_and_drift_checks_of_200_schemas_leave_karapace_to_its_applications() {
    const SCHEMAS: usize = 200;
    let (world, fake) = (World::start("scale-karapace").await, Fake::start(Flavour::Karapace).await);
    let url = std::env::var("SCALE_KARAPACE_URL").unwrap_or_else(|_| fake.url());
    let stage = Stage::bare(&world, "scale-karapace", &url).await.with_real_timings();
    stage.connect_and_wait(json!({"driftCheckSeconds": 600})).await;
    let schema = |at| {
        let level = if at % 4 == 0 { json!({"compatibility": "FULL"}) } else { json!({}) };
        with_spec(stage.schema(&format!("s{at}"), &record(&format!("R{at}"), "id:string")), level)
    };
    stage.apply_all(&Vec::from_iter((0..SCHEMAS).map(schema))).await;
    stage.until_all_are_ready(SCHEMAS).await;

    world.restart_operator_with(&[], &[]).await;
    // It is reconciled after the others, and makes about ten requests of its own.
    stage.register("last", &record("Last", "id:string"), 1).await;
    let requests = world.calls(&stage.namespace, "", "").await;
    println!("the restart made {requests} requests");
    assert!(requests <= 250, "{}", world.metrics().await);
    if url != fake.url() {
        return stage.end_without_vetting().await;
    }

    stage.connect_and_wait(json!({"driftCheckSeconds": 30})).await;
    let listings = async |count| {
        let is_listing = |logged: &&Logged| logged.request.flag("latestOnly");
        let found = async || (fake.log().iter().filter(is_listing).count() >= count).then_some(()).ok_or("too few");
        until("a listing", TIMEOUT, found).await;
    };
    fake.clear_log();
    listings(2).await;
    fake.clear_log();
    let other = json!({"schema": record("R7", "id:string note:int=0")});
    fake.behind("POST", &format!("/subjects/{}/versions", stage.subject("s7")), other);
    let level = format!("/config/{}", stage.subject("s8"));
    fake.behind("PUT", &level, json!({"compatibility": "NONE"}));
    stage.until_schema_is("s7", "False", "Drifted").await;
    listings(1).await;

    let log = fake.log();
    let span = log[log.len() - 1].at - log[0].at;
    assert!(log.len() < SCHEMAS, "{:?}", fake.routes());
    assert!(span > Duration::from_secs(10), "{span:?}");
    // A Schema with a level costs one read, unless it is due for a full reconcile.
    let with_level = Vec::from_iter((0..SCHEMAS).step_by(4).map(|at| stage.subject(&format!("s{at}"))));
    let is_reconcile = |logged: &&Logged| {
        logged.route.ends_with("/latest") && with_level.iter().any(|subject| logged.request.path.contains(subject))
    };
    assert!(log.iter().filter(is_reconcile).count() < with_level.len() / 2, "{:?}", fake.routes());
    fake.until_count("PUT /config/{}", 1).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
#[ignore = "make test-long"]
async fn two_thousand_subjects_are_exported_and_adopted() {
    export_and_adopt(2000).await;
}
