//! The timers of a Schema, on a paused clock.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{from_value, json};
use tokio::time::{Instant, advance};

use super::drive;
use crate::api::{Level, Schema, SchemaRegistry};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::dry_run::manifests::{MemoryStore, store};
use crate::reconcile::schema::decision::{Blocked, Change, InSync, Plan, Step, Wait};
use crate::reconcile::schema::observed::{Observed, RegistryView};
use crate::reconcile::schema::plan::{plan, tests::timed};
use crate::reconcile::schema::state::{SchemaState, UnreadWrite};
use crate::reconcile::{Env, RunSettings};
use crate::schema::Version;

/// Drives a Schema after each delay, in seconds. No request is made, because an input is missing.
async fn plans(has_registry: bool, delays: [u64; 3]) -> Vec<Plan> {
    let metadata = json!({"namespace": "shop", "name": "default"});
    let objects = Arc::new(MemoryStore::default());
    if has_registry {
        let registry: SchemaRegistry =
            from_value(json!({"metadata": metadata, "spec": {"urls": ["http://registry"]}})).unwrap();
        store(&objects.registries, registry);
    }
    let env = Arc::new(Env::new(objects, Connections::new(false, |_, _| Box::pin(async {})), RunSettings::OPERATOR));
    let spec = json!({"schemaFrom": {"configMapKeyRef": {"name": "absent", "key": "a"}}});
    let schema: Schema = from_value(json!({"metadata": metadata, "spec": spec})).unwrap();
    let mut state = ObjectState::default();
    let mut all = Vec::new();
    for seconds in delays {
        advance(Duration::from_secs(seconds)).await;
        all.push(drive(&schema, &env, &mut state, None).await.plan);
    }
    all
}

#[tokio::test(start_paused = true)]
async fn a_missing_registry_stalls_after_thirty_seconds() {
    let waiting = Plan::Wait(Wait::RegistryNotFound);
    assert_eq!(plans(false, [100, 29, 1]).await, [waiting.clone(), waiting, Plan::Blocked(Blocked::RegistryNotFound)]);
}

#[tokio::test(start_paused = true)]
async fn a_missing_config_map_stalls_after_thirty_seconds() {
    let all = plans(true, [100, 29, 1]).await;
    assert!(
        matches!(all[..], [Plan::Wait(Wait::Input(_)), Plan::Wait(Wait::Input(_)), Plan::Blocked(Blocked::Input(_))]),
        "{all:?}"
    );
}

/// Plans after the same read has been repeated this many seconds later.
async fn read_again(observed: &Observed, seconds: u64, state: &mut SchemaState) -> Plan {
    advance(Duration::from_secs(seconds)).await;
    let RegistryView::Read(snapshot) = &observed.registry else { panic!("not read") };
    let now = Instant::now();
    let mut next = observed.clone();
    next.unread_write = state.writes.unread(observed, snapshot, now);
    next.missing = state.timers.missing_for(snapshot, now);
    next.provenance.regressed_for = state.timers.regressed_for(snapshot, observed.provenance.last_read, now);
    plan(&next)
}

/// Asserts that `waiting` lasts for ten seconds of successful reads, and that a failed read starts them again.
async fn assert_waits(observed: Observed, mut state: SchemaState, waiting: Wait, then: Plan) {
    let waiting = Plan::Wait(waiting);
    assert_eq!(read_again(&observed, 100, &mut state).await, waiting);
    assert_eq!(read_again(&observed, 9, &mut state).await, waiting);
    state.nothing_was_read();
    assert_eq!(read_again(&observed, 1, &mut state).await, waiting);
    assert_eq!(read_again(&observed, 9, &mut state).await, waiting);
    assert_eq!(read_again(&observed, 1, &mut state).await, then);
}

#[tokio::test(start_paused = true)]
async fn an_unanswered_write_is_not_repeated_for_ten_seconds() {
    let observed = timed::new_subject();
    let mut state = SchemaState::default();
    let fingerprint = observed.spec.fingerprint.clone().unwrap();
    state.writes.unread_write = Some(UnreadWrite {
        fingerprint,
        id: None,
        said: None,
        timed_out: true,
        change: Change::First,
        absent_since: None,
    });
    assert_waits(observed, state, Wait::Readback, Plan::Act(Step::Register(Change::First))).await;
}

#[tokio::test(start_paused = true)]
async fn absent_version_is_reported_missing_after_ten_seconds() {
    let missing = Plan::Blocked(Blocked::VersionMissing { applied: Version::FIRST });
    assert_waits(timed::lost_subject(), SchemaState::default(), Wait::Readback, missing).await;
}

#[tokio::test(start_paused = true)]
async fn older_latest_version_is_accepted_after_ten_seconds() {
    assert_waits(timed::older_latest(), SchemaState::default(), Wait::Confirmation, Plan::InSync(InSync::Latest)).await;
}

#[tokio::test(start_paused = true)]
async fn level_age_is_measured_from_the_last_level_change() {
    let mut state = SchemaState::default();
    assert_eq!(state.timers.level_age(Level::Full, Instant::now()), None, "the first read is no change");
    assert_eq!(state.timers.level_age(Level::None, Instant::now()), Some(Duration::ZERO));
    advance(Duration::from_secs(4)).await;
    assert_eq!(state.timers.level_age(Level::None, Instant::now()), Some(Duration::from_secs(4)));
}
