//! A Schema has four duties in every state: it watches its version, its ids are known, it holds its level, and it warns
//! once. Each state meets each event, and then a changed level, a restart and an edit of the registry resource.
//!
//! With `DUTIES_REGISTRY_URL`, that empty, disposable registry replaces the fake. Select one flavour's case then.
//!
//! A new state of a Schema needs a row here.

mod cell;
mod table;

use std::time::Duration;

use futures::future::join_all;
use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::{Preset, TIMEOUT, until};

use self::cell::Cell;
use self::table::{EVENTS, STATES};
use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::timings::{BRIEF, SHORTEST_DRIFT_CHECK};
use crate::fixture::world::World;

fn connection(drift_check: u64) -> Value {
    json!({"global": {"compatibility": "BACKWARD"}, "driftCheckSeconds": drift_check})
}

/// Waits until the operator has read the level of this many subjects since it started.
async fn until_levels_read(stage: &Stage<'_>, count: u64) {
    let is_done = async || (levels_read(stage).await >= count).then_some(()).ok_or("too few");
    until("the Schemas to be reconciled", TIMEOUT, is_done).await;
}

async fn levels_read(stage: &Stage<'_>) -> u64 {
    stage.world.calls(&stage.namespace, "GET", "/config/{subject}").await
}

#[rstest]
#[case::confluent(Flavour::Confluent)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case::karapace(Flavour::Karapace)]
#[tokio::test]
async fn every_state_keeps_every_duty(#[case] flavour: Flavour) {
    let (world, fake) = (World::lease("duties").await, Fake::start(flavour).await);
    fake.judge(engine(flavour));
    let url = std::env::var("DUTIES_REGISTRY_URL").unwrap_or_else(|_| fake.url());
    let namespace = format!("duties-{flavour:?}").to_lowercase();
    let stage = Stage::bare(&world, &namespace, &url).await.with_preset(Preset::OptionalKeys);
    stage.set_timings(|timings| {
        timings.missing_timeout = BRIEF;
        timings.drift_check = Some(Duration::from_secs(10));
    });
    stage.connect_and_wait(connection(SHORTEST_DRIFT_CHECK)).await;
    let pairs = STATES.into_iter().flat_map(|state| EVENTS.map(|event| (state, event)));
    let cell =
        |(number, ((state, reason), event))| Cell { stage: &stage, name: format!("c{number}"), state, reason, event };
    let cells: Vec<_> = pairs.enumerate().map(cell).collect();
    let ids = join_all(cells.iter().map(Cell::enter_state)).await;
    // Without a higher id that stays, a permanent delete would look like a loss of data, which stops all writes.
    stage.register("highest", V1, 1).await;

    let play = async |(cell, id): (&Cell<'_>, &Value)| {
        let versions = cell.meet_event().await;
        cell.watches_its_version(&versions).await;
        cell.knows_its_id(id).await;
        cell.holds_its_level().await;
        cell.watches_its_version(&versions).await;
    };
    join_all(cells.iter().zip(&ids).map(&play)).await;

    let count = cells.len() as u64;
    let verdicts = |cell: &Cell<'_>| {
        let history = stage.record.history("Schema", &cell.name);
        let mut all: Vec<_> =
            history.iter().map(|snapshot| (snapshot.reason().to_owned(), snapshot.is("Stalled"))).collect();
        all.dedup();
        all
    };
    until_levels_read(&stage, levels_read(&stage).await + 2 * count).await;
    let before: Vec<_> = cells.iter().map(verdicts).collect();
    world.restart_operator_with(&[], &[]).await;
    until_levels_read(&stage, count).await;
    stage.connect_and_wait(connection(10)).await;
    until_levels_read(&stage, levels_read(&stage).await + count).await;
    for (cell, before) in cells.iter().zip(before) {
        assert_eq!(verdicts(cell), before, "{:?} after {:?}", cell.state, cell.event);
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn restart_with_100_rejected_schemas_writes_no_status_and_no_event() {
    let (world, fake) = (World::lease("rejected-restart").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "rejected-restart", &fake.url()).await.with_preset(Preset::OptionalKeys);
    stage.connect_and_wait(connection(600)).await;
    let names: Vec<_> = (0..100).map(|number| format!("s{number}")).collect();
    for name in &names {
        stage.registry.register(&stage.subject(name), "AVRO", V1).await.ok();
        stage.apply_schema(name, WITH_CURRENCY, json!({"adoption": "Update"})).await;
    }
    for name in &names {
        stage.until_schema_is(name, "False", "Incompatible").await;
    }
    let warnings = async || stage.all_events().await.iter().filter(|event| event.starts_with("Warning")).count();
    until("the warnings", TIMEOUT, async || (warnings().await >= names.len()).then_some(()).ok_or("too few")).await;
    let before = (stage.record.all().len(), stage.all_events().await.len());

    world.restart_operator_with(&[], &[]).await;

    until_levels_read(&stage, 100).await;
    assert_eq!((stage.record.all().len(), stage.all_events().await.len()), before);
    stage.end_without_vetting().await;
}
