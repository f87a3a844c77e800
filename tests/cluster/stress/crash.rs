//! An operator that is killed at any point and restarted registers each version exactly once.

use std::cell::Cell;
use std::time::Duration;

use futures::future::{join, join_all};
use test_support::harness::{TIMEOUT, until};
use tokio::sync::{Mutex, MutexGuard, OnceCell};

use super::size;
use crate::fixture::growing_schema::{apply_all, held, registers, until_registers, version};
use crate::fixture::registries::shared_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

/// A shared cluster, locked so that these tests run serially.
async fn world() -> (&'static World, MutexGuard<'static, ()>) {
    static WORLD: OnceCell<World> = OnceCell::const_new();
    static TURN: Mutex<()> = Mutex::const_new(());
    let turn = TURN.lock().await;
    (WORLD.get_or_init(|| World::start("cluster-crash")).await, turn)
}

async fn stage(world: &'static World, namespace: &str) -> Stage<'static> {
    let stage = Stage::bare(world, namespace, &shared_registry().await.url()).await.with_real_timings();
    stage.apply(&stage.default_registry()).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage
}

#[tokio::test]
async fn each_edit_is_registered_exactly_once_across_twenty_random_kills() {
    const KILLS: usize = 20;
    let schemas = size(30, 100);
    let (world, _turn) = world().await;
    let stage = stage(world, "crash").await;
    let seed = fastrand::u64(..);
    println!("seed {seed}");
    let mut random = fastrand::Rng::with_seed(seed);
    let over = Cell::new(false);

    let kills = async {
        for _ in 0..KILLS {
            // Counted, not timed: on a loaded machine, a timed kill would come before the first write.
            until_registers(&stage, random.u64(1..10)).await;
            world.kill_operator().await;
            world.start_operator_again().await;
            world.operator().await.ready(TIMEOUT).await;
        }
        over.set(true);
    };
    // Edit each Schema as soon as its last edit is reported, until one edit after the last kill.
    let changes = join_all((0..schemas).map(async |number| {
        let name = format!("grown-{number}");
        let mut made = 0;
        loop {
            let is_last = over.get();
            made += 1;
            stage.apply(&stage.schema(&name, &version(made))).await;
            // A short-lived operator need not reach this Schema, so the deadline starts after the last kill.
            let is_ready = |it: &Snapshot| it.is("Ready");
            until("the last kill", Duration::MAX, async || {
                if over.get() { Ok(()) } else { stage.settled("Schema", &name, is_ready).map(drop) }
            })
            .await;
            stage.until_schema_is(&name, "True", "InSync").await;
            if is_last {
                return (name, made);
            }
        }
    }));
    let ((), changed) = join(kills, changes).await;

    for (name, made) in &changed {
        assert_eq!(held(&stage, name).await, Vec::from_iter(1..=*made), "of {name}, seed {seed}");
        let reported = stage.record.newest("Schema", name).and_then(|it| it.latest());
        assert_eq!(reported, i64::try_from(*made).ok(), "of {name}, seed {seed}");
    }
    println!("{} versions of {schemas} schemas", changed.iter().map(|(_, made)| made).sum::<usize>());
    stage.end().await;
}

#[tokio::test]
async fn edit_after_a_crash_is_registered_or_reports_the_unrecorded_version_that_blocks_it() {
    const SCHEMAS: usize = 40;
    let rounds = size(2, 4);
    let (world, _turn) = world().await;
    let stage = stage(world, "edited").await;
    let seed = fastrand::u64(..);
    println!("seed {seed}");
    let mut random = fastrand::Rng::with_seed(seed);
    let mut in_the_way = 0;

    for round in 0..rounds {
        let names: Vec<String> = (0..SCHEMAS).map(|number| format!("edited-{round}-{number}")).collect();
        let (known, all) = (&names[..SCHEMAS / 2], &names);
        apply_all(&stage, known, 1).await;
        for name in known {
            stage.until_schema_is(name, "True", "InSync").await;
        }

        // Kill it while it registers version 2 of existing Schemas and version 1 of new ones, so some writes go
        // unreported.
        let registered = registers(&stage).await;
        let moment = registered + random.u64(1..SCHEMAS as u64);
        let kill = async {
            until_registers(&stage, moment).await;
            world.kill_operator().await;
        };
        join(apply_all(&stage, all, 2), kill).await;
        apply_all(&stage, all, 3).await;
        world.start_operator_again().await;

        for (number, name) in all.iter().enumerate() {
            let it = stage.until("Schema", name, "settled", TIMEOUT, is_settled).await;
            let before = if number < known.len() { vec![1] } else { vec![] };
            in_the_way += usize::from(!it.is("Ready"));
            assert_no_extra_version(&held(&stage, name).await, before, &it);
        }
    }
    println!("{in_the_way} of {} had a version in their way", SCHEMAS * rounds);
    stage.end().await;
}

fn is_settled(it: &Snapshot) -> bool {
    it.is("Ready") || it.is("Stalled")
}

/// Version 2 may exist, depending on the kill's timing. Version 3 must exist unless an unreported version 2 blocks it.
fn assert_no_extra_version(held: &[usize], mut before: Vec<usize>, it: &Snapshot) {
    if it.is("Ready") {
        let without_2 = [before.clone(), vec![3]].concat();
        before.extend([2, 3]);
        assert!(held == before || held == without_2, "the registry holds {held:?}, and {it}");
        return;
    }
    let expected = if before.is_empty() { "NotAdopted" } else { "OverwritesForeign" };
    before.push(2);
    assert_eq!(held, before, "{it}");
    assert_eq!(it.reason(), expected, "{it}");
    assert!(it.message().contains(&format!("version {}", before.len())), "the version is not named: {it}");
}
