//! A deleted SchemaRegistry serves only the deletions that began together with its own.

use std::time::Duration;

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Fake, Flavour};

use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;
use crate::fixture::timings::BRIEF;

/// A HardDelete Schema `orders` and a Reset SubjectConfig `payments`, on a connection with the Secret `login`.
async fn with_policies(namespace: &str) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    stage.apply_secret("login", json!({"username": "team", "password": "secret"})).await;
    stage.connect(json!({"auth": {"basic": {"secretRef": {"name": "login"}}}})).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "HardDelete"})).await;
    stage.apply_config("payments", json!({"compatibility": "FULL", "deletionPolicy": "Reset"})).await;
    stage.until_all_are_ready(2).await;
    (stage, fake)
}

/// The Schema's versions and the SubjectConfig's level, once both resources are gone.
async fn remains(stage: &Stage<'_>) -> (Vec<i64>, Option<String>) {
    stage.until_gone("Schema", "orders").await;
    stage.until_gone("SubjectConfig", "payments").await;
    (stage.registry.versions(&stage.subject("orders")).await, stage.registry.level(&stage.subject("payments")).await)
}

#[tokio::test]
async fn deletion_policy_does_not_use_a_registry_resource_deleted_earlier() {
    let (stage, _fake) = with_policies("disconnected-later").await;
    let resources = [("Schema", "orders"), ("SubjectConfig", "payments")];
    stage
        .retime(&resources, |timings| {
            timings.deleted_together = Duration::ZERO;
            timings.deletion_short_wait = BRIEF;
        })
        .await;
    stage.kubectl("delete rregistry/default secret/login").await;
    stage.until_disconnected().await;

    stage.kubectl("delete --wait=false rschema/orders rsubject/payments").await;

    assert_eq!(remains(&stage).await, (vec![1], Some("FULL".to_owned())));
    stage.until_event("Schema", "orders", "Warning LeftInRegistry").await;
    stage.end_without_vetting().await;
}

#[rstest]
#[case::registry_first("disconnected-first", "rregistry/default secret/login rschema/orders rsubject/payments")]
#[case::registry_last("disconnected-last", "rschema/orders rsubject/payments rregistry/default secret/login")]
#[tokio::test]
async fn deletion_policies_run_when_the_registry_resource_is_deleted_at_the_same_time(
    #[case] namespace: &str,
    #[case] resources: &str,
) {
    let (stage, _fake) = with_policies(namespace).await;

    stage.kubectl(&format!("delete --wait=false {resources}")).await;

    assert_eq!(remains(&stage).await, (vec![], None));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deletion_policies_run_when_the_operator_notices_the_deleted_secret_first() {
    let (stage, _fake) = with_policies("secret-first").await;
    stage.kubectl("delete secret/login").await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;

    stage.kubectl("delete --wait=false rregistry/default rschema/orders rsubject/payments").await;

    assert_eq!(remains(&stage).await, (vec![], None));
    stage.end_without_vetting().await;
}

#[rstest]
#[case::unlabelled("secret-unlabelled", "label secret/login schemaregistrar.dev/credentials-", true)]
#[case::registry_stays("secret-alone", "delete secret/login", false)]
#[tokio::test]
async fn deletion_policies_do_not_use_withdrawn_credentials(
    #[case] namespace: &str,
    #[case] withdrawal: &str,
    #[case] deletes_registry: bool,
) {
    let (stage, _fake) = with_policies(namespace).await;
    let resources = [("Schema", "orders"), ("SubjectConfig", "payments")];
    stage.retime(&resources, |timings| timings.deletion_long_wait = BRIEF).await;
    stage.kubectl(withdrawal).await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;
    if deletes_registry {
        stage.kubectl("delete rregistry/default").await;
        stage.until_disconnected().await;
    }

    stage.kubectl("delete --wait=false rschema/orders rsubject/payments").await;

    assert_eq!(remains(&stage).await, (vec![1], Some("FULL".to_owned())));
    stage.end_without_vetting().await;
}
