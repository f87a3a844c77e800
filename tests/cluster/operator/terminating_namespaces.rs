//! Deleting a namespace causes no writes to its remaining resources.

use futures::future::join_all;
use serde_json::Value;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::NEVER;

const SCHEMAS: usize = 50;
const CONFIGS: usize = 10;

#[tokio::test]
async fn deleting_a_namespace_causes_no_status_writes_to_its_resources() {
    let stage = Stage::new("going").await;
    stage.set_timings(|timings| timings.missing_registry_grace = NEVER);
    let names: Vec<String> = (0..SCHEMAS).map(|number| format!("going-{number:02}")).collect();
    join_all(names[..CONFIGS].iter().map(async |name| stage.apply(&stage.config(name, "FULL")).await)).await;
    join_all(names.iter().map(async |name| stage.apply(&stage.schema(name, "\"string\"")).await)).await;
    for name in &names {
        stage.until_schema_is(name, "True", "InSync").await;
    }
    for name in &names[..CONFIGS] {
        stage.until_config_is_at_rest(name).await;
        // A Schema that was Ready before the operator saw its SubjectConfig reports the level in a further write.
        let has_level = |schema: &Snapshot| schema.text("/status/compatibility/level") == "FULL";
        stage.until("Schema", name, "at the level FULL", TIMEOUT, has_level).await;
    }
    let before = stage.record.all().len();

    stage.delete_namespace().await;

    // All resources, including the SchemaRegistry.
    until("all that went to be recorded", TIMEOUT, async || {
        let gone = stage.record.all()[before..].iter().filter(|snapshot| snapshot.gone).count();
        if gone == SCHEMAS + CONFIGS + 1 { Ok(()) } else { Err(format!("{gone} went")) }
    })
    .await;
    let all = stage.record.all();
    let (earlier, later) = all.split_at(before);
    // A status write that timed out may have been stored. Its retry then changes only the times, whenever it comes.
    let is_retry = |snapshot: &Snapshot| {
        let last = earlier.iter().rfind(|it| it.uid() == snapshot.uid());
        last.is_some_and(|last| status_without_times(last) == status_without_times(snapshot))
    };
    let changed: Vec<_> = later.iter().filter(|snapshot| !snapshot.gone && !is_retry(snapshot)).collect();
    assert!(changed.is_empty(), "{} writes, the first {}", changed.len(), changed[0]);
    stage.end().await;
}

fn status_without_times(snapshot: &Snapshot) -> Value {
    let mut status = snapshot.object["status"].clone();
    for condition in status["conditions"].as_array_mut().into_iter().flatten() {
        condition["lastTransitionTime"] = Value::Null;
    }
    status
}
