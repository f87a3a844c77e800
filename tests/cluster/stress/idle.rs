//! Converged resources are polled, but cause no writes and no events.

use futures::future::join_all;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::registries::shared_registry;
use crate::fixture::stage::Stage;

const SCHEMAS: usize = 50;
const CONFIGS: usize = 10;

/// Every sixth drift check reads more than the version list.
const DRIFT_CHECKS: u64 = 12;

#[tokio::test]
async fn converged_resources_cause_no_writes_and_no_events() {
    let (stage, registry) = tokio::join!(Stage::new("quiet"), shared_registry());
    stage.watch_for_drift().await;
    let names: Vec<String> = (0..SCHEMAS).map(|number| format!("fleet-{number:03}")).collect();
    join_all(names[..CONFIGS].iter().map(async |name| stage.apply(&stage.config(name, "FULL")).await)).await;
    join_all(names.iter().map(async |name| stage.apply(&stage.schema(name, &text(name))).await)).await;
    for name in &names {
        stage.until_schema_is(name, "True", "InSync").await;
    }
    for name in &names[..CONFIGS] {
        stage.until_config_is_at_rest(name).await;
    }
    // Wait one more round, because the audit log lags the watch.
    wait_for_drift_checks(&stage, 1).await;
    let (asked, sent) = (stage.world.asked_by_operator().len(), registry.requests().len());
    let (recorded, reported) = (stage.record.all().len(), stage.all_events().await.len());

    wait_for_drift_checks(&stage, DRIFT_CHECKS).await;

    let asked = stage.world.asked_by_operator().split_off(asked);
    let written: Vec<_> = asked.iter().filter(|entry| entry.namespace == stage.namespace && entry.is_write()).collect();
    assert!(written.is_empty(), "{} writes to the API server, first {:?}", written.len(), written[0]);

    let sent = registry.requests().split_off(sent);
    let of_fleet: Vec<_> = sent.iter().filter(|request| request.path.contains("/quiet.fleet-")).collect();
    let written: Vec<_> = of_fleet.iter().filter(|request| request.is_write()).collect();
    assert!(written.is_empty(), "{} writes to the registry, first {:?}", written.len(), written[0]);
    for name in &names {
        let reads = of_fleet.iter().filter(|request| request.path.contains(&format!("/quiet.{name}/versions"))).count();
        assert!(reads as u64 >= DRIFT_CHECKS / 2, "{name} was read only {reads} times");
    }

    assert_eq!(stage.record.all().len(), recorded, "an object changed");
    let events = stage.all_events().await;
    assert_eq!(events.len(), reported, "new events: {events:#?}");
    stage.end().await;
}

/// Waits for an average of `rounds` more drift checks per subject.
async fn wait_for_drift_checks(stage: &Stage<'_>, rounds: u64) {
    let before = drift_check_requests(stage).await;
    // Each round has its own timeout, because other tests share the registry and slow it down.
    for wanted in (1..=rounds).map(|round| round * SCHEMAS as u64) {
        until(&format!("{wanted} reads of subjects"), TIMEOUT, async || {
            let made = drift_check_requests(stage).await - before;
            if made >= wanted { Ok(()) } else { Err(format!("{made} were made")) }
        })
        .await;
    }
}

/// Counts the operator's requests for a version list or a latest version.
async fn drift_check_requests(stage: &Stage<'_>) -> u64 {
    stage.world.calls(&stage.namespace, "GET", "/subjects/{subject}/versions").await
}

/// A distinct schema for each name.
fn text(name: &str) -> String {
    let record = name.replace('-', "_");
    format!(
        r#"{{"type": "record", "name": "{record}", "fields": [{{"name": "id", "type": "string", "default": ""}}]}}"#
    )
}
