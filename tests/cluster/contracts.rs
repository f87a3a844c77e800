//! `metadata` and `ruleSet` of a Schema.

use serde_json::{Value, json};

use super::fake::Flavour;
use super::orders::{V1, WITH_COUPON};
use super::stage::Stage;

#[tokio::test]
async fn set_unset_and_empty_metadata_differ() {
    let (stage, _fake) = Stage::with_fake("contract-metadata", Flavour::Confluent).await;
    for (text, fields, version, owner) in [
        (V1, json!({"metadata": {"properties": {"owner": "a"}}}), 1, json!("a")),
        (V1, json!({"metadata": {"properties": {"owner": "b"}}}), 2, json!("b")),
        (V1, json!({"metadata": {"properties": {"owner": "a"}}}), 3, json!("a")),
        (V1, json!({}), 3, json!("a")),
        (WITH_COUPON, json!({}), 4, json!("a")),
        (WITH_COUPON, json!({"metadata": {}}), 5, Value::Null),
    ] {
        stage.apply_schema("orders", text, fields).await;
        assert_eq!(stage.until_version("orders", version).await.advice("RegistryIgnoredChange"), None);
        let latest = stage.registry.version(&stage.subject("orders"), "latest").await.unwrap();
        assert_eq!(latest["metadata"]["properties"]["owner"], owner, "version {version}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_registry_that_drops_rules_is_reported_without_a_loop() {
    let (confluent, fake) = Stage::with_fake("contract-rules", Flavour::Confluent).await;
    let rules =
        json!({"domainRules": [{"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]});
    for stage in [confluent, Stage::new("contract-apicurio").await] {
        stage.apply_schema("orders", V1, json!({"ruleSet": rules})).await;
        let orders = stage.until_version("orders", 1).await;
        assert!(orders.advice("RegistryIgnoredChange").is_some_and(|it| it.contains("ruleSet")), "{orders}");
        stage.end().await;
    }
    let sent: Vec<_> = fake
        .log()
        .into_iter()
        .filter(|it| it.request.is_write())
        .map(|it| it.request.json().unwrap()["ruleSet"].take())
        .collect();
    assert_eq!(sent, [rules]);
}
