//! An outage repeats no warning, and asks nobody to act.

use serde_json::json;
use test_support::fake::{Fault, Flavour};

use super::removed_settings::Levels;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::world::{World, shared};

#[tokio::test]
async fn rejected_schema_keeps_its_verdict_until_it_is_edited() {
    let levels = Levels::new(shared().await, "outage-verdict", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;

    levels.fake.stop();
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;
    levels.fake.restart().await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.pass_drift_checks().await;

    let history = stage.record.history("Schema", "orders");
    assert!(history.iter().all(|snapshot| snapshot.reason() != "RegistryUnavailable"));
    levels.fake.stop();
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_schema_is("orders", "False", "RegistryUnavailable").await;
    levels.fake.restart().await;
    stage.until_version("orders", 2).await;
    levels.stage.end().await;
}

#[tokio::test]
async fn registry_stays_connected_while_only_writes_time_out() {
    let levels = Levels::new(shared().await, "outage-of-writes", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    levels.connect(json!({"limits": {"timeoutSeconds": 5, "maxInFlight": 32}})).await;
    let names: Vec<_> = (0..16).map(|number| format!("s{number}")).collect();
    levels.fake.fail("POST /subjects/{}/versions", names.len(), Fault::NeverAnswer);

    futures::future::join_all(names.iter().map(|name| stage.register(name, V1, 1))).await;

    let history = stage.record.history("SchemaRegistry", "default");
    assert!(history.iter().all(|snapshot| snapshot.reason() != "RegistryUnavailable"));
    levels.stage.end().await;
}

#[tokio::test]
async fn deletion_says_that_it_is_retried() {
    let levels = Levels::new(shared().await, "outage-deletion", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    levels.declare("config", Some("NONE")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    levels.fake.stop();

    stage.start_deleting("SubjectConfig", "orders").await;

    let blocked = stage.until_config_is("orders", "False", "DeletionBlocked").await;
    assert!(blocked.message().ends_with("; retrying") && !blocked.message().contains("Retain"), "{blocked}");
    levels.fake.restart().await;
    levels.until_level("BACKWARD").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn restart_during_an_outage_does_not_forget_a_deleted_version() {
    let world = World::lease("outage-restart").await;
    let levels = Levels::new(&world, "outage-restart", Flavour::Confluent, true).await;
    let stage = &levels.stage;
    stage.apply(&stage.schema("orders", "{")).await;
    stage.until_schema_is("orders", "False", "InvalidSchema").await;
    levels.fake.behind("DELETE", &format!("/subjects/{}", levels.subject), json!(null));
    stage.until_message("Schema", "orders", "was deleted").await;
    let before = stage.record.history("Schema", "orders").len();

    world.kill_operator().await;
    levels.fake.stop();
    world.start_operator_again().await;
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;
    levels.fake.restart().await;
    stage.pass_drift_checks().await;

    assert_eq!(stage.record.history("Schema", "orders").len(), before);
    levels.stage.end_without_vetting().await;
}
