//! The policies LOGICAL and LOGICAL_V3 include LENIENT, and nothing bypasses their checks.

use rstest::rstest;
use serde_json::json;
use test_support::fake::Fake;

use super::merged_settings::{on_release, stored_config};
use crate::behaviour::overrides::offered;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::stage::Stage;

async fn under(namespace: &str, policy: &str) -> (Stage<'static>, Fake) {
    let (stage, fake) = on_release(namespace, [8, 4, 2]).await;
    stage.apply_config("orders", json!({"compatibilityPolicy": policy})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    (stage, fake)
}

#[rstest]
#[case("logical-open", "LOGICAL")]
#[case("logical-v3-open", "LOGICAL_V3")]
#[tokio::test]
async fn optional_property_is_accepted_until_the_policy_is_reverted(#[case] namespace: &str, #[case] policy: &str) {
    let (stage, fake) = under(namespace, policy).await;
    let apply = async |properties| {
        let text = json!({"type": "object", "properties": properties}).to_string();
        stage.apply_schema("orders", &text, json!({"schemaType": "JSON"})).await;
    };
    apply(json!({"id": {"type": "string"}})).await;
    stage.until_version("orders", 1).await;

    apply(json!({"id": {"type": "string"}, "note": {"type": "string"}})).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.latest(), Some(2));
    stage.delete("SubjectConfig", "orders").await;
    assert_eq!(stored_config(&stage, &fake), json!(null));
    stage.end().await;
}

#[rstest]
#[case("logical-rule", "LOGICAL")]
#[case("logical-v3-rule", "LOGICAL_V3")]
#[tokio::test]
async fn rejection_names_the_policy_and_its_rule(#[case] namespace: &str, #[case] policy: &str) {
    let (stage, _fake) = under(namespace, policy).await;
    stage.register("orders", WITH_COUPON, 1).await;

    stage.apply(&stage.schema("orders", &V1.replace("\"fields\"", "\"doc\": \"d\", \"fields\""))).await;

    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    let verdict = format!("rejected by the rule FIELD_DELETED of compatibilityPolicy: {policy}:");
    assert!(rejected.message().contains(&verdict) && rejected.message().contains("coupon"), "{rejected}");
    let status = rejected.object["status"].to_string();
    assert!(!status.contains("override") && !status.contains("not BACKWARD"), "{rejected}");
    stage.end().await;
}

#[tokio::test]
async fn inherited_policy_returns_after_a_revert_of_lenient() {
    let (stage, fake) = on_release("logical-revert", [8, 4, 2]).await;
    fake.behind("PUT", "/config", json!({"compatibilityPolicy": "LOGICAL"}));
    stage.apply_config("orders", json!({"compatibilityPolicy": "LENIENT"})).await;
    stage.until_config_is("orders", "True", "InSync").await;

    stage.delete("SubjectConfig", "orders").await;

    assert_eq!(stage.registry.effective_config(&stage.subject("orders")).await["compatibilityPolicy"], "LOGICAL");
    stage.end().await;
}

#[tokio::test]
async fn override_of_the_level_is_neither_offered_nor_used() {
    let (stage, fake) = on_release("logical-override", [8, 4, 2]).await;
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.behind("PUT", "/config", json!({"compatibilityPolicy": "LOGICAL"}));
    fake.clear_log();

    for fields in [block, json!({})] {
        stage.apply_schema("orders", WITH_CURRENCY, fields).await;
        let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
        let compatible = rejected.condition("Compatible").expect("a condition")["message"].to_string();
        assert!(compatible.contains("LOGICAL allows no exception") && !compatible.contains("override"), "{rejected}");
    }

    assert!(fake.log().iter().all(|logged| !logged.request.is_write()));
    stage.end().await;
}

#[rstest]
#[case::includes_lenient("logical-denied", [8, 4, 2], "AccessDenied")]
#[case::unknown_release("logical-later", [9, 0, 0], "AccessDenied")]
#[case::only_stricter("logical-permitted", [8, 4, 0], "InSync")]
#[tokio::test]
async fn access_rule_without_lenient_denies_it(
    #[case] namespace: &str,
    #[case] release: [u32; 3],
    #[case] reason: &str,
) {
    let (stage, _fake) = on_release(namespace, release).await;
    let rule = json!({"namespaceSelector": {}, "allow": {"levels": ["FULL"]}});
    stage.connect_and_wait(json!({"access": [rule]})).await;

    stage.apply_config("orders", json!({"compatibilityPolicy": "LOGICAL"})).await;

    assert_eq!(stage.until_decided("SubjectConfig", "orders").await.reason(), reason);
    stage.end().await;
}
