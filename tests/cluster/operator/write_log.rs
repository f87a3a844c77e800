//! Each registry write is one line of the JSON log, which names the resource and what changed.

use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::Preset;

use crate::behaviour::overrides::offered;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

/// The number of keys in all objects. A parser keeps only one of two equal keys.
fn count_keys(value: &Value) -> usize {
    match value {
        Value::Object(fields) => fields.len() + fields.values().map(count_keys).sum::<usize>(),
        Value::Array(items) => items.iter().map(count_keys).sum(),
        _ => 0,
    }
}

fn summary(line: &Value) -> String {
    let keys = ["kind", "resource", "generation", "subject", "action", "version", "id", "old", "new", "outcome"];
    let values = keys.iter().filter_map(|key| line.get(key));
    let words: Vec<_> = values.map(|value| value.as_str().map_or(value.to_string(), str::to_owned)).collect();
    words.join(" ")
}

#[tokio::test]
async fn every_write_is_one_line_with_unique_keys() {
    let (world, fake) = (World::lease("audit").await, Fake::start(Flavour::Confluent).await);
    world.restart_operator_with(&["--log-format=json"], &[]).await;
    let stage = Stage::bare(&world, "audit", &fake.url()).await.with_preset(Preset::OptionalKeys);
    fake.ids_from(41);
    stage.connect_and_wait(json!({"global": {"compatibility": "FULL"}})).await;
    // A request that is repeated is still one write.
    fake.fail("POST /subjects/{}/versions", 1, Fault::Reply(Answer::empty(429)));
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    stage.apply_schema("orders", WITH_CURRENCY, block).await;
    stage.until_version("orders", 2).await;
    stage.apply(&stage.config("orders", "FULL_TRANSITIVE")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.delete("SubjectConfig", "orders").await;
    stage.vet().await;
    stage.apply_schema("orders", WITH_CURRENCY, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 2).await;
    stage.delete("Schema", "orders").await;

    let log = world.log();
    let mut writes = Vec::new();
    for line in log.lines().filter(|line| line.contains(r#""message":"registry write""#)) {
        let parsed: Value = line.parse().unwrap();
        assert_eq!(count_keys(&parsed), line.matches("\":").count(), "a key is repeated: {line}");
        assert_eq!((&parsed["namespace"], &parsed["registry"]), (&json!("audit"), &json!("audit/default")), "{line}");
        assert_eq!(parsed["status"], 200, "{line}");
        writes.push(summary(&parsed));
    }
    let expected = [
        "SchemaRegistry default 1  set-config compatibility=BACKWARD compatibility=FULL success",
        "Schema orders 1 audit.orders register 1 41 success",
        "Schema orders 3 audit.orders set-config compatibility=FULL compatibility=NONE success",
        "Schema orders 3 audit.orders register 2 42 success",
        "Schema orders 3 audit.orders remove-config compatibility=NONE compatibility=FULL success",
        "SubjectConfig orders 1 audit.orders set-config compatibility=FULL compatibility=FULL_TRANSITIVE success",
        "Schema orders 5 audit.orders soft-delete success",
    ];
    assert_eq!(writes, expected);
    stage.end_without_vetting().await;
}
