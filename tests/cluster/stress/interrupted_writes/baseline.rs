//! Each scenario without a fault, run once for all tests.

use futures::future::join_all;
use serde_json::Value;
use tokio::sync::OnceCell;

use super::backend::in_batches;
use super::case::Case;
use super::outcome::Expected;
use super::proxy::Progress;
use super::scenarios::{self, Scenario};
use super::{assert_all_pass, running_world};

pub struct Baseline {
    pub scenario: Scenario,
    pub outcome: Value,
    pub writes: Vec<String>,
}

/// The baseline of each scenario, or the report of its failure.
pub async fn all() -> &'static [Result<Baseline, String>] {
    static ALL: OnceCell<Vec<Result<Baseline, String>>> = OnceCell::const_new();
    let batch = async |scenarios: Vec<Scenario>| join_all(scenarios.into_iter().map(record)).await;
    ALL.get_or_init(|| in_batches(scenarios::selected(), Scenario::is_global, batch)).await
}

async fn record(scenario: Scenario) -> Result<Baseline, String> {
    let case = Case::prepare(running_world().await, &scenario, "no fault").await;
    case.change_until(Progress::Done).await;
    let (outcome, writes) = case.finish(Expected::AnyOf(&scenario.results)).await?;
    Ok(Baseline { scenario, outcome, writes })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_scenario_reaches_its_result_without_a_fault() {
    for Baseline { scenario, writes, .. } in all().await.iter().flatten() {
        println!("{}:\n  {}", scenario.name, writes.join("\n  "));
    }
    assert_all_pass(all().await.iter().map(|it| it.as_ref().map(drop).map_err(String::clone)));
}
