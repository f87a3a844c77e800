//! Seeded random histories that use all features together, checked through REST and the request log.
//!
//! [`steps`] draws rounds of steps from the seed, [`actions`] turns a step into changes, and [`runner`] makes them.
//! The operator reaches the registry through a [`gateway`], which reads the registry after each write. The
//! [`invariants`] compare those states with the declarations in the [`model`], without using the operator's code.
//!
//! `HISTORY_SEED` and `HISTORY_SECONDS` override the defaults. `HISTORY_REGISTRY` names an empty Confluent to use
//! instead of the fake.
//!
//! That registry must be disposable, because its subjects and global settings are not restored. The seed decides the
//! steps, but not their timing. A run lasts at least `HISTORY_SECONDS`, and until every action and invariant has been
//! exercised. A failure prints the seed, the steps and the writes; filter that output by a subject's name.
//!
//! A new feature needs an action in [`steps`] and [`actions`].

mod actions;
mod disturbances;
mod gateway;
mod invariants;
mod journal;
mod model;
mod registry;
mod runner;
mod steps;
mod subjects;
mod texts;

use std::time::Instant;

use test_support::fake::{Fake, Flavour};
use test_support::harness::chart;

use crate::fixture::judge::engine;
use crate::fixture::world::World;
use runner::Runner;
use steps::Generator;

/// The run continues until everything is exercised, for at most this many cycles.
const CYCLES_TO_EXERCISE_ALL: usize = 8;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn random_histories_keep_the_invariants() {
    run(&World::start("cluster-histories").await, 0, true, async || {}).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make test-soak"]
async fn memory_stays_flat() {
    let (world, mut samples) = (World::start("cluster-soak").await, Vec::new());
    world.restart_operator_with(&["--leader-elect"], &[("POD_NAMESPACE", chart::NAME)]).await;
    run(&world, 1200, false, async || samples.push(world.operator().await.memory() >> 10)).await;
    println!("resident KiB after each cycle: {samples:?}");
    assert!(
        samples[samples.len() - 1] * 100 <= samples[samples.len() / 2] * 110,
        "memory grew by more than 10% in the second half"
    );
}

async fn run(world: &World, seconds: u64, may_restart: bool, mut after_cycle: impl AsyncFnMut()) {
    let (seed, seconds) = (number("HISTORY_SEED", 1), number("HISTORY_SECONDS", seconds));
    println!("HISTORY_SEED={seed}");
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let url = variable("HISTORY_REGISTRY").unwrap_or_else(|| fake.url());
    let mut generator = Generator::new(seed, may_restart);
    let actions = generator.actions();
    let mut runner = Runner::start(world, url.trim_end_matches('/'), seed).await;
    let start = Instant::now();
    'cycles: for cycle in 0.. {
        for round in generator.cycle() {
            let is_exercised = runner.journal.unexercised(&actions).is_empty() || cycle >= CYCLES_TO_EXERCISE_ALL;
            if cycle > 0 && is_exercised && start.elapsed().as_secs() >= seconds {
                break 'cycles;
            }
            runner.play(&round).await;
        }
        fake.clear_log();
        after_cycle().await;
    }
    println!("{}", runner.journal.counts());
    let unexercised = runner.journal.unexercised(&actions);
    assert!(unexercised.is_empty(), "never exercised: {unexercised:?}");
    runner.end().await;
}

pub(super) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

pub(super) fn number(name: &str, default: u64) -> u64 {
    variable(name).map_or(default, |it| it.parse().unwrap_or_else(|_| panic!("{name} is not a number: {it:?}")))
}
