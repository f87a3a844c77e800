//! A subject's effective settings are resolved correctly, and setting a level changes nothing else.

use serde_json::{Value, json};

use super::fake::Flavour;
use super::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use super::stage::{Stage, with_spec};
use super::world::{TIMEOUT, shared};
use crate::harness::{Registry, until};

#[tokio::test]
async fn inherited_settings_are_copied_and_follow_their_source() {
    let (stage, fake) = Stage::with_fake("inherit", Flavour::Confluent).await;
    let config = |name: &str| fake.behind("GET", &format!("/config/inherit.{name}"), Value::Null).value();
    fake.behind("PUT", "/config", json!({"normalize": true, "compatibilityPolicy": "LENIENT"}));
    fake.behind("PUT", "/config/inherit.lost", json!({"compatibility": "FULL"}));
    stage.kubectl_apply(&[stage.config("config", "FULL"), stage.config("lost", "FULL")]).await;
    stage.apply_schema("schema", V1, json!({"compatibility": "FULL"})).await;
    for ready in [stage.until_config_is("config", "True", "InSync").await, stage.until_version("schema", 1).await] {
        assert_eq!(
            ready.object["status"]["inheritedSettings"],
            json!(["compatibilityPolicy@27c176dd", "normalize@b5bea41b"])
        );
        assert_eq!(
            config(ready.name()),
            json!({"compatibilityLevel": "FULL", "normalize": true, "compatibilityPolicy": "LENIENT"})
        );
    }
    let lost = stage.until_config_is("lost", "True", "InSync").await;
    assert!(lost.advice("InheritedSettingsLost").unwrap().contains("compatibilityPolicy, normalize"));
    assert!(lost.message().contains("has no versions"), "{lost}");

    fake.behind("PUT", "/config", json!({"normalize": false, "compatibilityPolicy": null, "validateFields": true}));
    let expected = json!({"compatibilityLevel": "FULL", "normalize": false, "validateFields": true});
    for name in ["config", "schema"] {
        until("the copies", TIMEOUT, async || (config(name) == expected).then_some(()).ok_or(config(name))).await;
    }
    assert_eq!((config("lost"), fake.count("PUT /config/{}")), (json!({"compatibilityLevel": "FULL"}), 4));
    stage.end().await;
}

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
async fn aliases_and_contexts_are_rejected_before_any_write() {
    let (stage, fake) = Stage::with_fake("alias", Flavour::Confluent).await;
    fake.behind("PUT", "/config/alias.orders", json!({"alias": "target"}));
    let context = with_spec(stage.config("context", "NONE"), json!({"subject": ":.shop:"}));
    stage.kubectl_apply(&[stage.schema("orders", V1), stage.config("orders", "FULL"), context]).await;
    assert!(stage.until_schema_is("orders", "False", "InvalidSubject").await.message().contains("alias of \"target\""));
    stage.until_config_is("orders", "False", "InvalidSubject").await;
    stage.until_config_is("context", "False", "InvalidSubject").await;
    assert!(fake.log().iter().all(|it| !it.request.is_write()));
    stage.end().await;
}

#[tokio::test]
async fn normalize_is_advised_and_takes_effect_when_it_is_turned_on() {
    let (stage, fake) = Stage::with_fake("normalize", Flavour::Confluent).await;
    let text = r#"syntax = "proto3"; package m; message Mini { Line line = 1; } message Line { string sku = 1; }"#;
    stage.apply_schema("mini", text, json!({"schemaType": "PROTOBUF"})).await;
    assert!(stage.until_version("mini", 1).await.advice("NotNormalized").unwrap().contains("spec.normalize: true"));
    stage.vet().await;
    fake.fail("POST /subjects/{}", usize::MAX, crate::fake::Fault::Reset);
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

#[tokio::test]
async fn inherited_and_override_metadata_decide_the_compatibility_group() {
    let (stage, fake) = Stage::with_fake("group", Flavour::Confluent).await;
    let major = |major| json!({"properties": {"major": major}});
    fake.behind("PUT", "/config", json!({"compatibilityGroup": "major", "defaultMetadata": major("1")}));
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    fake.behind("PUT", "/config", json!({"overrideMetadata": major("2")}));
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn reordered_protobuf_fields_get_advice_for_producers() {
    let (stage, _fake) = Stage::with_fake("reordered", Flavour::Confluent).await;
    for (fields, is_advised) in [("string a = 1; string b = 2;", false), ("string b = 2; string a = 1;", true)] {
        let text = format!(r#"syntax = "proto3"; message M {{ {fields} }}"#);
        stage.apply_schema("m", &text, json!({"schemaType": "PROTOBUF"})).await;
        assert_eq!(stage.until_version("m", 1).await.advice("NotNormalized").is_some(), is_advised);
    }
    stage.end_without_vetting().await;
}
