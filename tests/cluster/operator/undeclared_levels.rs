//! A level that nothing declares, or that cannot be set, lets no break through.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::record;

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

async fn start(namespace: &str, flavour: Flavour) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, flavour).await;
    fake.judge(engine(flavour));
    (stage, fake)
}

async fn edit(stage: &Stage<'_>, fields: &str, spec: Value) {
    stage.apply_schema("orders", &record("Order", fields), spec).await;
}

/// Returns the message.
async fn expect_rejection(stage: &Stage<'_>) -> String {
    let decided = stage.until_decided("Schema", "orders").await;
    assert!(decided.is("Stalled") && decided.latest() == Some(1), "{decided}");
    decided.message().to_owned()
}

#[rstest]
#[case::own("own", Flavour::Confluent, json!({"global": {"compatibility": "BACKWARD"}}))]
#[case::own_without_a_global_level("bare", Flavour::Karapace, json!({}))]
#[case::inherited("global", Flavour::Confluent, json!({}))]
#[tokio::test]
async fn none_that_nothing_declares_lets_no_break_through(
    #[case] place: &str,
    #[case] flavour: Flavour,
    #[case] registry: Value,
) {
    let (stage, fake) = start(&format!("undeclared-none-{place}"), flavour).await;
    let path = if place == "global" { "/config".to_owned() } else { format!("/config/{}", stage.subject("orders")) };
    fake.behind("PUT", &path, json!({"compatibility": "NONE"}));
    stage.connect_and_wait(registry).await;
    stage.register("orders", &record("Order", "id:long"), 1).await;
    let configs = json!(fake.backup().configs);

    edit(&stage, "id:string", json!({})).await;

    let message = expect_rejection(&stage).await;
    assert!(message.contains("BACKWARD is assumed") && message.contains("or NONE to accept"), "{message}");
    edit(&stage, "id:long", json!({})).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    edit(&stage, "id:long a:int=0", json!({})).await;
    stage.until_version("orders", 2).await;
    assert_eq!(json!(fake.backup().configs), configs);

    edit(&stage, "id:string", json!({"compatibility": "NONE"})).await;
    stage.until_version("orders", 3).await;
    stage.end().await;
}

#[tokio::test]
async fn override_passes_an_assumed_level() {
    let (stage, _fake) = start("undeclared-override", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    stage.registry.set_level(&stage.subject("orders"), "NONE").await;

    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    let rejected = stage.until_decided("Schema", "orders").await;
    let offer = rejected.condition("Compatible").and_then(|it| it["message"].as_str()?.split_once("add to spec: "));

    stage.apply_schema("orders", WITH_CURRENCY, serde_saphyr::from_str(offer.unwrap().1).unwrap()).await;

    stage.until_version("orders", 2).await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("NONE"));
    stage.end().await;
}

#[tokio::test]
async fn global_level_that_the_account_may_not_set_binds() {
    let (stage, fake) = start("undeclared-denied", Flavour::Confluent).await;
    stage.register("orders", &record("Order", "id:string note:string"), 1).await;
    fake.fail("PUT /config", usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied operation")));
    stage.connect(json!({"global": {"compatibility": "FULL_TRANSITIVE"}})).await;
    fake.until_count("PUT /config", 1).await;

    edit(&stage, "id:string", json!({})).await;

    let message = expect_rejection(&stage).await;
    assert!(message.contains("FULL_TRANSITIVE is assumed") && !message.contains("NONE"), "{message}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn team_cannot_use_a_none_that_it_could_not_set() {
    let (world, fake) = (World::lease("undeclared-floor").await, Fake::start(Flavour::Confluent).await);
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(&world, "undeclared-floor", &fake.url()).await;
    let spec =
        json!({"urls": [fake.url()], "global": {"compatibility": "BACKWARD"}, "access": [{"namespaceSelector": {}}]});
    let mut registry = stage.resource("ClusterSchemaRegistry", "main", spec);
    registry["metadata"] = json!({"name": "main"});
    stage.apply(&registry).await;
    stage.registry.set_level(&stage.subject("orders"), "NONE").await;
    let exported = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}, "compatibility": "NONE"});
    edit(&stage, "id:long", exported.clone()).await;
    stage.until_version("orders", 1).await;

    edit(&stage, "id:string", exported).await;

    assert!(expect_rejection(&stage).await.contains("BACKWARD"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn version_after_the_adoption_of_an_earlier_one_is_drift() {
    let (stage, _fake) = start("adopted-earlier", Flavour::Confluent).await;
    let register =
        async |fields| stage.registry.register(&stage.subject("orders"), "AVRO", &record("Order", fields)).await.ok();
    register("id:long").await;
    register("id:long a:int=0").await;
    edit(&stage, "id:long", json!({})).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;

    register("id:long a:int=0 b:int=0").await;

    for _ in 0..2 {
        let rechecked = stage.recheck("orders").await;
        assert!(rechecked.is("Drifted") && !rechecked.is("Ready"), "{rechecked}");
    }
    edit(&stage, "id:long a:int=0 b:int=0", json!({})).await;
    assert!(!stage.until_version("orders", 3).await.is("Drifted"));
    stage.end().await;
}
