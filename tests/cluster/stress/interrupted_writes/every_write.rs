//! Each write of each scenario in turn fails, lands late, or is followed by SIGKILL.
//!
//! The writes take turns, so each meets one of these faults. With `FULL_SIZE=1`, each meets all three.

use futures::future::join_all;
use test_support::harness::TIMEOUT;

use super::backend::in_batches;
use super::baseline::{self, Baseline};
use super::case::{Case, SHORT_TIMEOUT};
use super::outcome::Expected;
use super::proxy::{Fault, Progress};
use super::{assert_all_pass, running_world};
use crate::fixture::world::World;
use crate::stress::size;

const FAULTS: usize = 3;

/// One write of a baseline.
struct Write {
    baseline: &'static Baseline,
    index: usize,
}

impl Write {
    async fn prepare<'world>(&self, world: &'world World, fault: Fault, fault_name: &str) -> Case<'world> {
        let Baseline { scenario, writes, .. } = self.baseline;
        let request = writes[self.index].clone();
        let title = format!("write {} of {}, {request}, {fault_name}", self.index + 1, writes.len());
        let case = Case::prepare(world, scenario, &title).await;
        // Selecting by text and not by position keeps an accidental retry from moving the fault.
        let mut occurrences = writes[..=self.index].iter().filter(|it| **it == request).count();
        case.proxy.arm(fault, move |write| {
            occurrences -= usize::from(write == request);
            occurrences == 0
        });
        case
    }

    async fn verify(&self, case: Case<'_>) -> Result<(), String> {
        case.finish(Expected::Exactly(&self.baseline.outcome)).await.map(drop)
    }
}

/// Runs batches of the writes whose `turn` it is. A scenario without a baseline counts as one failure.
async fn for_every_write(turn: usize, batch: impl AsyncFn(Vec<Write>) -> Vec<Result<(), String>>) {
    let baselines = baseline::all().await;
    let writes_of =
        |baseline: &'static Baseline| (0..baseline.writes.len()).map(move |index| Write { baseline, index });
    let writes = baselines.iter().flatten().flat_map(writes_of);
    let writes = writes.skip(size(turn, 0)).step_by(size(FAULTS, 1)).collect();
    let results = in_batches(writes, |write| write.baseline.scenario.is_global(), batch).await;
    assert_all_pass(baselines.iter().filter_map(|it| it.as_ref().err().cloned()).map(Err).chain(results));
}

async fn while_running(turn: usize, fault: Fault, fault_name: &str) {
    let run = async |write: Write| {
        let case = write.prepare(running_world().await, fault, fault_name).await;
        case.set_timeout(SHORT_TIMEOUT).await;
        case.until_connected().await;
        case.change_until(Progress::Done).await;
        write.verify(case).await
    };
    for_every_write(turn, async |writes| join_all(writes.into_iter().map(&run)).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_write_that_fails_with_500_does_not_change_the_outcome() {
    while_running(0, Fault::ServerError, "fails with 500").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_write_that_times_out_and_lands_late_does_not_change_the_outcome() {
    while_running(1, Fault::LandsLate, "lands late").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sigkill_after_a_write_does_not_change_the_outcome() {
    let world = World::start("interrupted-sigkill").await;
    for_every_write(2, async |writes| {
        let cases = join_all(writes.iter().map(|write| write.prepare(&world, Fault::AnswerHeld, "then SIGKILL"))).await;
        // The answers are held until all cases have reached their write, so one SIGKILL serves them all.
        join_all(cases.iter().map(|case| case.change_until(Progress::Done))).await;
        world.kill_operator().await;
        cases.iter().for_each(|case| case.proxy.note("SIGKILL"));
        join_all(cases.iter().map(|case| case.set_timeout(SHORT_TIMEOUT))).await;
        world.start_operator_again().await;
        world.operator().await.ready(TIMEOUT).await;
        join_all(writes.iter().zip(cases).map(|(write, case)| write.verify(case))).await
    })
    .await;
}
