//! A message names the thing to change, and its reader can change that.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fault, Flavour};

use crate::fixture::orders::{LIST, V1, WITH_COUPON};
use crate::fixture::stage::Stage;

/// Each context numbers its own ids, so the referrer's id may also be that of a schema in the subject's context.
#[rstest]
#[case::same_id("same", ":.eu:billing", None)]
#[case::higher_id("higher", ":.eu:billing", Some(":.eu:other"))]
#[case::default_context("default", "billing", Some("other"))]
#[tokio::test]
async fn referrer_in_another_context_is_named(
    #[case] name: &str,
    #[case] referrer: &str,
    #[case] earlier: Option<&str>,
) {
    let (stage, fake) = Stage::with_fake(&format!("context-referrer-{name}"), Flavour::Confluent).await;
    let subject = format!(":.us:{}", stage.subject("orders"));
    stage.apply_schema("orders", V1, json!({"subject": subject, "deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    if let Some(earlier) = earlier {
        stage.registry.register(earlier, "AVRO", WITH_COUPON).await.ok();
    }
    let references = json!([{"name": "Order", "subject": subject, "version": 1}]);
    stage.registry.register_referring(referrer, "AVRO", LIST, references).await.ok();

    stage.start_deleting("Schema", "orders").await;

    let blocked = stage.until_message("Schema", "orders", "referenc").await;
    assert!(blocked.message().contains(&format!("referenced by version 1 of subject {referrer:?}, and")), "{blocked}");
    fake.behind("DELETE", &format!("/subjects/{referrer}"), json!(null));
    stage.until_gone("Schema", "orders").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn rejected_login_names_its_secret() {
    let (stage, fake) = Stage::with_fake("named-secret", Flavour::Confluent).await;
    stage.apply_secret("registry-login", json!({"username": "operator", "password": "mistyped"})).await;
    fake.fail("*", usize::MAX, Fault::Reply(Answer::empty(401)));

    stage.connect(json!({"auth": {"basic": {"secretRef": {"name": "registry-login"}}}})).await;

    let rejected = stage.until_message("SchemaRegistry", "default", "rejected the credentials").await;
    assert!(rejected.message().ends_with(r#"correct Secret "registry-login""#), "{rejected}");
    fake.heal();
    stage.apply_secret("registry-login", json!({"username": "operator", "password": "correct"})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.end().await;
}

#[tokio::test]
async fn advice_to_edit_the_spec_names_the_source_of_a_generated_manifest() {
    let (stage, _fake) = Stage::with_fake("generated-advice", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    for name in ["orders", "taken"] {
        stage.registry.register(&stage.subject(name), "AVRO", WITH_COUPON).await.ok();
    }

    stage.apply(&stage.schema("taken", V1)).await;
    stage.recheck("orders").await;

    for (name, reason) in [("orders", "Drifted"), ("taken", "NotAdopted")] {
        let seen = stage.until_schema_is(name, "False", reason).await;
        assert!(seen.message().contains("if this manifest is generated, edit its source"), "{seen}");
    }
    stage.end().await;
}
