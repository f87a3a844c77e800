//! An interrupted override restores the level, and keeps what another client set meanwhile.

use std::time::Duration;

use futures::future::join_all;
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, chart};
use tokio::sync::{Mutex, OnceCell};

use super::backend::in_batches;
use super::case::{Case, SHORT_TIMEOUT};
use super::outcome::Expected;
use super::proxy::{Fault, Progress};
use super::scenarios::{Scenario, overridden, override_inherited_level, override_own_level};
use super::steps::Step;
use super::{assert_all_pass, running_world};
use crate::fixture::world::World;

fn lowers_the_level(write: &str) -> bool {
    write.starts_with("PUT /config/") && write.contains("NONE")
}

fn registers(write: &str) -> bool {
    write.starts_with("POST /subjects/")
}

fn deletes_the_config(write: &str) -> bool {
    write.starts_with("DELETE /config/")
}

/// A subject with its own level and one that inherits it, each with the level that must be in force afterwards.
fn subjects() -> Vec<(Scenario, &'static str)> {
    vec![(override_own_level(), "FULL"), (override_inherited_level(), "BACKWARD")]
}

fn set_normalize() -> Step {
    Step::PutSubjectConfig(json!({"normalize": true}))
}

fn normalized_at(level: &str) -> Value {
    let config = json!({"compatibilityLevel": level, "normalize": true});
    json!({"versions": [1, 2], "effectiveConfig": config, "resource": overridden()})
}

async fn verify(case: Case<'_>, patterns: &[Value]) -> Result<(), String> {
    case.finish(Expected::AnyOf(patterns)).await.map(drop)
}

/// Runs the cases concurrently, while no other test changes the global scope.
async fn run_all<T>(cases: Vec<T>, run: impl AsyncFn(T) -> Result<(), String>) {
    let batch = async |cases: Vec<T>| join_all(cases.into_iter().map(|case| run(case))).await;
    assert_all_pass(in_batches(cases, |_| false, batch).await);
}

/// Starts an override, kills the operator at the selected write, takes a step while it is down, and restarts it.
async fn crash(scenario: &Scenario, title: &str, at: (Fault, fn(&str) -> bool), step: Option<Step>) -> Case<'static> {
    static WORLD: OnceCell<World> = OnceCell::const_new();
    static TURN: Mutex<()> = Mutex::const_new(());
    let world = WORLD.get_or_init(|| World::start("interrupted-override")).await;
    let case = Case::prepare(world, scenario, title).await;
    // Another case's SIGKILL must not come before this one's write.
    let _turn = TURN.lock().await;
    case.proxy.arm(at.0, at.1);
    case.change_until(Progress::Done).await;
    world.kill_operator().await;
    case.proxy.note("SIGKILL");
    if let Some(step) = step {
        case.take(&step).await;
    }
    case.set_timeout(SHORT_TIMEOUT).await;
    world.start_operator_again().await;
    case.until_connected().await;
    case
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn level_is_restored_when_the_write_of_level_none_arrives_eight_seconds_late() {
    run_all(subjects(), async |(scenario, _)| {
        let case = Case::prepare(running_world().await, &scenario, "PUT NONE lands 8 s late").await;
        case.set_timeout(3).await;
        case.until_connected().await;
        case.proxy.arm(Fault::Delayed(Duration::from_secs(8)), lowers_the_level);
        case.change_until(Progress::Done).await;
        verify(case, &scenario.results).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sigterm_restores_the_level_before_the_process_exits() {
    let world = World::start("interrupted-sigterm").await;
    // The chart runs it with leader election, which shortens the shutdown for the sake of a standby.
    let restart = async || world.restart_operator_with(&["--leader-elect"], &[("POD_NAMESPACE", chart::NAME)]).await;
    restart().await;
    let batch = async |subjects: Vec<(Scenario, &str)>| {
        let mut stopped = Vec::new();
        let prepare = subjects.iter().map(|(scenario, _)| Case::prepare(&world, scenario, "SIGTERM during the POST"));
        // Run one case at a time, so that the signal follows each POST at once.
        for (case, (scenario, _)) in join_all(prepare).await.into_iter().zip(&subjects) {
            case.until_connected().await;
            case.proxy.arm(Fault::Delayed(Duration::from_secs(3)), registers);
            case.change_until(Progress::InFlight).await;
            case.proxy.note("SIGTERM");
            let status = world.operator().await.sigterm(TIMEOUT).await;
            case.proxy.note(&status.to_string());
            case.expect_now(json!({"ownConfig": scenario.results[0]["ownConfig"]})).await;
            case.set_timeout(SHORT_TIMEOUT).await;
            restart().await;
            stopped.push(verify(case, &scenario.results));
        }
        join_all(stopped).await
    };
    assert_all_pass(in_batches(subjects(), |_| false, batch).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_subject_inherits_again_after_sigkill_before_its_config_is_deleted() {
    run_all(vec![override_inherited_level()], async |scenario| {
        let case = crash(&scenario, "SIGKILL before DELETE /config", (Fault::Lost, deletes_the_config), None).await;
        verify(case, &scenario.results).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_override_is_completed_after_sigkill_before_the_version_is_stored() {
    run_all(subjects(), async |(scenario, _)| {
        let case = crash(&scenario, "SIGKILL before the POST is stored", (Fault::Lost, registers), None).await;
        verify(case, &scenario.results).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_level_is_restored_when_the_schema_is_deleted_while_the_operator_is_down() {
    run_all(subjects(), async |(scenario, _)| {
        let delete = Some(Step::Delete("Schema"));
        let case = crash(&scenario, "deleted after SIGKILL", (Fault::Lost, registers), delete).await;
        verify(case, &[json!({"versions": [1], "ownConfig": scenario.results[0]["ownConfig"], "resource": null})]).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_setting_made_during_an_override_survives() {
    run_all(subjects(), async |(scenario, level)| {
        let case = Case::prepare(running_world().await, &scenario, "normalize is set during the POST").await;
        case.proxy.arm(Fault::AnswerHeld, registers);
        case.change_until(Progress::Done).await;
        case.take(&set_normalize()).await;
        case.proxy.release();
        verify(case, &[normalized_at(level)]).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_setting_made_while_the_operator_is_down_survives() {
    run_all(subjects(), async |(scenario, level)| {
        let title = "normalize is set after SIGKILL";
        let case = crash(&scenario, title, (Fault::AnswerHeld, registers), Some(set_normalize())).await;
        verify(case, &[normalized_at(level)]).await
    })
    .await;
}
