//! Behaviour that occurs only with Apicurio.

use std::time::Instant;

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::orders::V1;
use crate::fixture::registries::shared_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

#[tokio::test]
async fn change_that_the_registry_ignores_gets_advice_and_is_not_retried() {
    let stage = Stage::new("ignored").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    // This Apicurio release treats a doc-only change as the same schema.
    let documented = V1.replace(r#""name": "Order""#, r#""name": "Order", "doc": "one order""#);
    stage.apply(&stage.schema("orders", &documented)).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.text("/status/advice/0/code"), "RegistryIgnoredChange", "{orders}");
    let looked_at = stage.world.calls("ignored", "GET", "/subjects/{subject}/versions").await;
    until("two more drift checks", TIMEOUT, async || {
        let looks = stage.world.calls("ignored", "GET", "/subjects/{subject}/versions").await - looked_at;
        if looks >= 2 { Ok(()) } else { Err(format!("{looks} looks")) }
    })
    .await;
    let registry = shared_registry().await.requests();
    let posted = registry.iter().filter(|it| it.is_write() && it.path.contains("/ignored.orders/")).count();
    assert!(posted <= 2, "posted {posted} times");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    assert_eq!(
        stage.record.newest("Schema", "orders").map(|it| it.resource_version()),
        Some(orders.resource_version())
    );
    stage.end().await;
}

/// This Apicurio release returns an error for any change to a draft 2020-12 JSON Schema.
#[tokio::test]
async fn schema_that_causes_a_registry_error_stalls_after_three_tries_without_an_outage() {
    let stage = Stage::new("fails-over").await;
    let schema = |property: &str| {
        let draft = r#""$schema": "https://json-schema.org/draft/2020-12/schema""#;
        let text = format!(r#"{{{draft}, "type": "object", "properties": {{"{property}": {{"type": "string"}}}}}}"#);
        let spec = json!({"subject": stage.subject("orders"), "schemaType": "JSON", "schema": text});
        stage.resource("Schema", "orders", spec)
    };
    stage.apply(&schema("id")).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    let edited_at = Instant::now();
    stage.apply(&schema("number")).await;
    let stalled = |it: &Snapshot| it.reason() == "RegistryError" && it.is("Stalled");
    let orders = stage.until("Schema", "orders", "stalled", TIMEOUT, stalled).await;
    assert!(orders.message().contains(r#"registry "default""#), "{}", orders.message());
    let registry = shared_registry().await;
    let failures = || {
        let requests = registry.requests().into_iter().filter(|it| it.is_write() && it.status == 500);
        requests.filter(|it| it.path.contains("/fails-over.orders/")).count()
    };
    until("the access log to tell of all", TIMEOUT, async || if failures() >= 3 { Ok(()) } else { Err(failures()) })
        .await;

    stage.apply(&stage.schema("bills", V1)).await;
    stage.until_schema_is("bills", "True", "InSync").await;
    assert!(stage.record.history("SchemaRegistry", "default").iter().all(|it| it.reason() != "RegistryUnavailable"));
    // The pauses between tries are at least 0.75 s, 1.5 s, 3 s and so on. A slow machine only raises the bound.
    let tries = failures();
    let least_seconds = 0.75 * f64::from((1 << (tries - 1)) - 1);
    assert!(edited_at.elapsed().as_secs_f64() >= least_seconds, "{tries} tries in {:?}", edited_at.elapsed());
    stage.end().await;
}

/// With two URLs for a registry that reports no identity, both resources appear to own the level.
#[tokio::test]
async fn subject_config_stalls_when_its_level_keeps_being_overwritten() {
    let stage = Stage::new("level-fight").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    let by_another_name = stage.registry.url().replace("127.0.0.1", "localhost");
    let mut other = stage.registry_resource("other", &by_another_name);
    other["spec"]["driftCheckSeconds"] = json!(5);
    stage.apply(&other).await;
    stage.until_registry_is("other", "True", "Connected").await;

    stage.apply(&stage.config("orders", "FULL")).await;
    let spec = json!({"registryRef": {"name": "other"}, "subject": stage.subject("orders"), "compatibility": "NONE"});
    stage.apply(&stage.resource("SubjectConfig", "none", spec)).await;

    let lost = |name: &str| stage.settled("SubjectConfig", name, |it| it.reason() == "NotHeld" && it.is("Stalled"));
    let either = || lost("orders").or_else(|full| lost("none").map_err(|none| format!("{full}\n{none}")));
    let loser = until("one of the two to give up", TIMEOUT, async || either()).await;
    assert!(loser.message().contains("3 times within an hour"), "{loser}");
    stage.end().await;
}
