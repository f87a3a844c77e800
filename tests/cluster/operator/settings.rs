//! A subject's effective settings are resolved correctly, and setting a level changes nothing else.

use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::Registry;

use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::shared;

#[tokio::test]
async fn a_start_up_default_of_apicurio_is_not_the_subjects_level_in_group_concat_mode() {
    let properties = ["apicurio.rules.global.compatibility=BACKWARD", "apicurio.ccompat.group-concat.enabled=true"];
    let registry = Registry::start_with("default-rule", &properties).await;
    let stage = Stage::bare(shared().await, "default-rule", &registry.url()).await;
    stage.connect(json!({})).await;
    let subject = json!({"subject": "shop:orders"});
    stage.apply_schema("orders", V1, subject.clone()).await;
    stage.until_version("orders", 1).await;
    stage.apply_schema("orders", WITH_COUPON, subject.clone()).await;
    assert_eq!(stage.until_version("orders", 2).await.text("/status/compatibility/levelSource"), "Global");
    stage.apply(&with_spec(stage.config("orders", "BACKWARD"), subject)).await;
    assert_eq!(
        stage.until_config_is("orders", "True", "InSync").await.text("/status/compatibility/levelSource"),
        "Subject"
    );
    registry.set_global_level("NONE").await;
    assert_eq!(stage.registry.register("shop:orders", "AVRO", WITH_CURRENCY).await.status, 409);
    stage.end().await;
}

#[tokio::test]
async fn normalize_is_advised_and_takes_effect_when_it_is_turned_on() {
    let (stage, fake) = Stage::with_fake("normalize", Flavour::Confluent).await;
    let text = r#"syntax = "proto3"; package m; message Mini { Line line = 1; } message Line { string sku = 1; }"#;
    stage.apply_schema("mini", text, json!({"schemaType": "PROTOBUF"})).await;
    let mini = stage.until_version("mini", 1).await;
    let advice = mini.advice("NotNormalized").unwrap();
    assert!(advice.contains("may not find it") && advice.contains("spec.normalize: true"), "{advice}");
    stage.vet().await;
    fake.fail("POST /subjects/{}", usize::MAX, test_support::fake::Fault::Reset);
    stage.apply_schema("mini", text, json!({"schemaType": "PROTOBUF", "normalize": true})).await;
    stage.until_schema_is("mini", "False", "RegistryUnavailable").await;
    fake.heal();
    assert_eq!(stage.until_version("mini", 2).await.advice("NotNormalized"), None);
    fake.behind("PUT", "/config", json!({"normalize": true}));
    stage.apply_schema("mini", text, json!({"schemaType": "PROTOBUF", "normalize": false})).await;
    assert!(stage.until_version("mini", 2).await.advice("NormalizeIgnored").is_some());
    assert_eq!(fake.count("POST /subjects/{}/versions"), 2);
    stage.end().await;
}
