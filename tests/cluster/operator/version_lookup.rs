//! A schema is recognised among a subject's versions, however the registry stores or looks it up.

use serde_json::json;
use test_support::fake::Flavour;

use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;

#[tokio::test]
async fn an_older_version_that_the_lookup_misses_is_not_registered_again() {
    let (stage, fake) = Stage::with_fake("missed", Flavour::Confluent).await;
    for (text, release) in [(V1, "1"), (WITH_COUPON, "2")] {
        let body = json!({"schema": text, "metadata": {"properties": {"release": release}}});
        fake.behind("POST", "/subjects/missed.orders/versions", body);
    }
    assert_eq!(stage.registry.lookup("missed.orders", "AVRO", V1, &json!([])).await, None);
    stage.apply_schema("orders", V1, json!({"adoption": "Update"})).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;
    assert_eq!(fake.count("POST /subjects/{}/versions"), 0);
    stage.end().await;
}

#[tokio::test]
async fn a_java_producers_version_supersedes_a_recreated_resource_and_blocks_no_change() {
    let (stage, _fake) = Stage::with_fake("java", Flavour::Confluent).await;
    for text in [V1, &V1.replace(r#""string""#, r#"{"type": "string", "avro.java.string": "String"}"#)] {
        stage.registry.register("java.orders", "AVRO", text).await.ok();
    }
    stage.apply_schema("orders", V1, json!({"driftPolicy": "Ignore"})).await;
    assert_eq!(stage.until_schema_is("orders", "True", "Superseded").await.applied(), Some(1));
    stage.register("orders", WITH_COUPON, 3).await;
    stage.end().await;
}
