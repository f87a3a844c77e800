//! One audited breaking change through `spec.override`.

use serde_json::{Value, json};

use super::fake::{Fake, Fault, Flavour};
use super::orders::{V1, WITH_CURRENCY};
use super::stage::Stage;
use super::world::{TIMEOUT, World};
use crate::harness::until;

/// Gets a change rejected, and returns the block that the rejection offers.
async fn offered(stage: &Stage<'_>) -> Value {
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    let message = rejected.condition("Compatible").and_then(|it| it["message"].as_str()).expect("a message");
    serde_saphyr::from_str(message.split_once("add to spec: ").expect("an offer").1).expect("YAML")
}

#[tokio::test]
async fn an_override_admits_exactly_one_change() {
    let stage = Stage::new("override").await;
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    let block = offered(&stage).await;
    stage.apply_schema("orders", WITH_CURRENCY, block.clone()).await;
    let orders = stage.until_version("orders", 2).await;
    assert_eq!(orders.object["status"]["override"]["version"], 2, "{orders}");
    assert!(
        stage.until_event("Schema", "orders", "Warning CompatibilityOverridden").await.contains("WHY THIS IS SAFE")
    );
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "FULL");
    stage.apply_schema("orders", &WITH_CURRENCY.replace("currency", "unit"), block).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.end().await;
}

#[tokio::test]
async fn the_level_is_restored_after_a_crash() {
    const REGISTER: &str = "POST /subjects/{}/versions";
    let world = World::start("cluster-override").await;
    for (namespace, fault, is_deleted) in [
        ("before", Fault::NeverAnswer, false),
        ("after", Fault::DoneNeverAnswer, false),
        ("deleted", Fault::NeverAnswer, true),
    ] {
        let fake = Fake::start(Flavour::Confluent).await;
        let stage = Stage::bare(&world, namespace, &fake.url()).await;
        stage.connect(json!({})).await;
        stage.register("orders", V1, 1).await;
        let block = offered(&stage).await;
        fake.fail(REGISTER, 1, fault);
        stage.apply_schema("orders", WITH_CURRENCY, block).await;
        until("the register call", TIMEOUT, async || (fake.count(REGISTER) == 2).then_some(()).ok_or("not sent")).await;
        world.kill_operator().await;
        assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "NONE");
        if is_deleted {
            stage.kubectl("delete rschema orders --wait=false").await;
        }
        world.start_operator_again().await;
        if is_deleted {
            stage.kubectl("wait --for=delete rschema/orders --timeout=90s").await;
        } else {
            assert_eq!(stage.until_version("orders", 2).await.object["status"]["override"]["version"], 2);
        }
        assert_eq!(stage.registry.level(&stage.subject("orders")).await, None, "{namespace}");
        stage.end().await;
    }
}
