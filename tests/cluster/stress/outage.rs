//! The operator survives registry and API server outages without a hot loop, and recovers afterwards. One
//! registry's outage does not affect another.

use std::time::{Duration, Instant};

use futures::future::join;
use serde_json::json;
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::{BlackHole, Registry, Release, Storage, TIMEOUT, until};
use tokio::sync::{Mutex, MutexGuard, OnceCell};

use crate::fixture::growing_schema::{apply_all, held, registers, until_registers, version};
use crate::fixture::registries::shared_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::BRIEF;
use crate::fixture::world::{World, shared};

const REGISTER: &str = "POST /subjects/{}/versions";

/// The number of Schemas edited during an outage.
const SCHEMAS: usize = 40;

/// The length of an observation, in retries of all watches together.
const WATCH_RETRIES: usize = 12;

/// A shared cluster, locked so that these tests run serially.
async fn world() -> (&'static World, MutexGuard<'static, ()>) {
    static WORLD: OnceCell<World> = OnceCell::const_new();
    static TURN: Mutex<()> = Mutex::const_new(());
    let turn = TURN.lock().await;
    (WORLD.get_or_init(|| World::start("cluster-outage")).await, turn)
}

async fn stage(world: &'static World, namespace: &str, registry: &str) -> Stage<'static> {
    let stage = Stage::bare(world, namespace, registry).await.with_real_timings();
    stage.apply(&stage.default_registry()).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage
}

fn names() -> Vec<String> {
    (0..SCHEMAS).map(|number| format!("grown-{number}")).collect()
}

/// Waits until all are in sync with this version.
async fn all_recover(stage: &Stage<'_>, names: &[String], number: i64) {
    for name in names {
        stage.until_version(name, number).await;
    }
}

/// Asserts that the operator was mostly idle since `start`. A hot loop would use a whole core.
fn assert_mostly_idle(cpu: Duration, start: Instant) {
    assert!(cpu < start.elapsed() / 2, "{cpu:?} of processor time in {:?} of doing nothing", start.elapsed());
}

#[tokio::test]
async fn each_change_is_registered_once_across_registry_restarts() {
    let (world, _turn) = world().await;
    let registry = Registry::start("cluster-outage-registry", Release::V3_3_3, Storage::File).await;
    let stage = stage(world, "registry-outage", &registry.url()).await;
    // Drift polling detects the outage even if all edits finish before it.
    stage.watch_for_drift().await;
    let names = names();
    apply_all(&stage, &names, 1).await;
    for name in &names {
        stage.until_schema_is(name, "True", "InSync").await;
    }

    // SIGTERM, then SIGKILL, with writes in flight, so their outcome is unknown.
    for (number, by_force) in [(2, false), (3, true)] {
        let before = registers(&stage).await;
        let goes = async {
            until_registers(&stage, before + SCHEMAS as u64 / 3).await;
            if by_force { registry.kill() } else { registry.stop().await }
        };
        join(apply_all(&stage, &names, number), goes).await;
        stage.until_registry_is("default", "False", "RegistryUnavailable").await;
        assert_only_health_probes_are_sent(&stage).await;

        registry.restart().await;
        all_recover(&stage, &names, i64::try_from(number).unwrap()).await;
        stage.until_registry_is("default", "True", "Connected").await;
        for name in &names {
            assert_eq!(held(&stage, name).await, Vec::from_iter(1..=number), "of {name}");
        }
    }
    stage.end().await;
}

/// Asserts that only health probes are sent.
async fn assert_only_health_probes_are_sent(stage: &Stage<'_>) {
    // In-flight requests have finished by the first probe.
    wait_for_tries(stage, 1).await;
    let start = Instant::now();
    let (calls, pings, cpu) = budget(stage).await;
    wait_for_tries(stage, 3).await;
    let after = budget(stage).await;
    let (calls, pings, cpu) = (after.0 - calls, after.1 - pings, after.2 - cpu);
    assert!(calls <= pings + 1, "{calls} calls were made, of which only {pings} were to find out whether it is back");
    assert_mostly_idle(cpu, start);
    let newest = stage.record.newest("Schema", "grown-0").expect("it is there");
    assert!(newest.is("Ready") || newest.is("Reconciling"), "an outage needs nobody's help: {newest}");
}

async fn wait_for_tries(stage: &Stage<'_>, wanted: u64) {
    let before = budget(stage).await.1;
    until(&format!("{wanted} tries whether the registry is back"), TIMEOUT, async || {
        match budget(stage).await.1 - before {
            tried if tried >= wanted => Ok(()),
            tried => Err(format!("{tried} were made")),
        }
    })
    .await;
}

/// Returns total registry calls, health probes and CPU time.
async fn budget(stage: &Stage<'_>) -> (u64, u64, Duration) {
    let calls = stage.world.calls(&stage.namespace, "", "").await;
    let pings = stage.world.calls(&stage.namespace, "GET", "/schemas/types").await;
    (calls, pings, stage.world.operator().await.cpu())
}

#[tokio::test]
async fn operator_recovers_from_an_api_server_outage_without_a_hot_loop() {
    let (world, _turn) = world().await;
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = stage(world, "api-outage", &fake.url()).await;
    stage.watch_for_drift().await;
    let names = names();
    apply_all(&stage, &names, 1).await;
    for name in &names {
        stage.until_schema_is(name, "True", "InSync").await;
    }

    // The API server dies after the operator has seen the edits. Some are recorded and sent, but none is reported.
    fake.clear_log();
    fake.fail(REGISTER, usize::MAX, Fault::Hold);
    apply_all(&stage, &names, 2).await;
    until_earlier_edits_are_seen(&stage).await;
    let overtaken = until("an edit to be sent", TIMEOUT, async || {
        let sent = fake.log().into_iter().find(|logged| logged.route == REGISTER).ok_or("none was")?;
        names.iter().find(|name| sent.request.subject() == Some(&stage.subject(name))).ok_or("another one was")
    })
    .await;
    stage.assert_nothing_forbidden();
    world.server.kill();
    fake.heal();
    fake.release();
    until_second_version_is_registered(&stage, overtaken).await;
    // Meanwhile someone else registers a version.
    stage.registry.register(&stage.subject(overtaken), "AVRO", &version(3)).await.ok();

    // Watches retry after at most 0.8, 1.6, 3.2 and 5 s; a record and a report after 1, 2 and 4 s, and at each drift check.
    let earlier_tries = tries(world, "");
    wait_for_watch_retries(world).await;
    let all = tries(world, "") - earlier_tries;
    assert!(all <= WATCH_RETRIES + 16 * SCHEMAS, "{all} tries for {SCHEMAS} statuses and the watches");
    // Until now, the operator was also finishing the edits that it had received.
    let start = Instant::now();
    let cpu = world.operator().await.cpu();
    wait_for_watch_retries(world).await;
    assert_mostly_idle(world.operator().await.cpu() - cpu, start);
    assert!(fake.count(REGISTER) < SCHEMAS, "an edit that cannot be recorded waits");

    world.server.restart().await;
    let drifted = |it: &Snapshot| it.reason() == "Drifted" && it.latest() == Some(3);
    stage.until("Schema", overtaken, "reported as drifted", TIMEOUT, drifted).await;
    for name in names.iter().filter(|name| *name != overtaken) {
        until_second_version_is_registered(&stage, name).await;
    }
    // Edit again at once: the operator must not treat its own unreported versions as drift.
    apply_all(&stage, &names, 3).await;
    all_recover(&stage, &names, 3).await;
    world.excuse_forbidden();
    let foreign = |it: &Snapshot| it.reason() == "OverwritesForeign";
    let taken_for_foreign = names.iter().flat_map(|name| stage.record.history("Schema", name)).find(|it| foreign(it));
    assert!(taken_for_foreign.is_none(), "{}", taken_for_foreign.expect("there is one"));
    for name in &names {
        assert_eq!(held(&stage, name).await, [1, 2, 3], "of {name}");
    }
    world.assert_operator_runs().await;
    stage.end().await;
}

/// One watch delivers all Schemas in order, so a report on a new one shows that the earlier edits have arrived.
async fn until_earlier_edits_are_seen(stage: &Stage<'_>) {
    stage.apply_schema("witness", &version(1), json!({"registryRef": {"name": "missing"}})).await;
    stage.until_schema_is("witness", "False", "RegistryNotFound").await;
}

async fn until_second_version_is_registered(stage: &Stage<'_>, name: &str) {
    until(&format!("the edit of {name} to be registered"), TIMEOUT, async || match held(stage, name).await {
        held if held == [1, 2] => Ok(()),
        held => Err(format!("it has {held:?}")),
    })
    .await;
}

async fn wait_for_watch_retries(world: &World) {
    let before = tries(world, "watch failed");
    until("the watches to be retried", TIMEOUT, async || match tries(world, "watch failed") - before {
        tried if tried >= WATCH_RETRIES => Ok(()),
        tried => Err(format!("{tried} tries")),
    })
    .await;
}

/// Counts logged retries of API server requests.
fn tries(world: &World, what: &str) -> usize {
    world.log().lines().filter(|line| line.contains("retrying") && line.contains(what)).count()
}

#[tokio::test]
async fn a_black_holed_registry_does_not_slow_another_down() {
    const PENDING: usize = 200;
    let (world, _turn) = world().await;
    let healthy = stage(world, "healthy", &shared_registry().await.url()).await;
    let hole = BlackHole::open().await;
    let holed = Stage::bare(world, "black-holed", &hole.url()).await;
    let pending: Vec<String> = (0..PENDING).map(|number| format!("pending-{number}")).collect();
    apply_all(&holed, &pending, 1).await;
    holed.apply(&holed.default_registry()).await;
    until("the black hole to be asked", TIMEOUT, async || (hole.connections() > 0).then_some(()).ok_or("it was not"))
        .await;

    apply_all(&healthy, &names(), 1).await;

    all_recover(&healthy, &names(), 1).await;
    // The black hole's requests are still open, so the healthy registry has waited for none of them.
    assert_eq!(world.calls(&holed.namespace, "", "").await, 0);
    drop(hole);
    all_wait(&holed, &pending, "RegistryUnavailable").await;
    holed.end().await;
    healthy.end().await;
}

/// The next drift check is ten minutes away.
#[tokio::test]
async fn idle_operator_notices_a_registry_outage_before_the_next_drift_check() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "outage-idle", &fake.url()).await;
    stage.set_timings(|timings| timings.idle_ping = BRIEF);
    stage.apply(&stage.default_registry()).await;
    stage.until_registry_is("default", "True", "Connected").await;
    fake.stop();
    let away = |it: &Snapshot| it.reason() == "RegistryUnavailable";
    stage.until("SchemaRegistry", "default", "away", TIMEOUT, away).await;
    fake.restart().await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.end().await;
}

/// Waits until every named Schema reports `reason`.
async fn all_wait(stage: &Stage<'_>, names: &[String], reason: &str) {
    for name in names {
        let waits = |it: &Snapshot| it.state("Ready") == "False" && it.reason() == reason;
        stage.until("Schema", name, reason, TIMEOUT, waits).await;
    }
}
