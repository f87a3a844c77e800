//! A deleted SchemaRegistry serves only the deletions that began together with its own.

use std::time::Duration;

use rstest::rstest;
use schema_registrar::Timings;
use serde_json::json;
use test_support::fake::{Fake, Flavour};

use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;
use crate::fixture::timings::{BRIEF, quick};

/// A HardDelete Schema `orders` and a Reset SubjectConfig `payments`, on a connection with the Secret `login`.
async fn with_policies(namespace: &str) -> (Stage<'static>, Fake) {
    with_connection_timings(namespace, quick()).await
}

/// Like [`with_policies`]. Only the SchemaRegistry has these timings.
async fn with_connection_timings(namespace: &str, of_connection: Timings) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    stage.set_timings(|timings| *timings = of_connection);
    connect_with_secret(&stage).await;
    stage.set_timings(|timings| *timings = quick());
    stage.until_registry_is("default", "True", "Connected").await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "HardDelete"})).await;
    stage.apply_config("payments", json!({"compatibility": "FULL", "deletionPolicy": "Reset"})).await;
    stage.until_all_are_ready(2).await;
    (stage, fake)
}

async fn connect_with_secret(stage: &Stage<'_>) {
    stage.apply_secret("login", json!({"username": "team", "password": "secret"})).await;
    stage.connect(json!({"auth": {"basic": {"secretRef": {"name": "login"}}}})).await;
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

/// Deletes the resources with policies, lets their finalizers give up early, and returns what [`remains`].
async fn remains_after_deleting(stage: &Stage<'_>) -> (Vec<i64>, Option<String>) {
    let resources = [("Schema", "orders"), ("SubjectConfig", "payments")];
    stage
        .retime(&resources, |timings| {
            timings.deletion_short_wait = BRIEF;
            timings.deletion_long_wait = BRIEF;
        })
        .await;
    stage.kubectl("delete --wait=false rschema/orders rsubject/payments").await;
    remains(stage).await
}

async fn disconnect(stage: &Stage<'_>) {
    stage.kubectl("delete rregistry/default").await;
    stage.until_disconnected().await;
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
    stage.kubectl(withdrawal).await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;
    if deletes_registry {
        disconnect(&stage).await;
    }

    assert_eq!(remains_after_deleting(&stage).await, (vec![1], Some("FULL".to_owned())));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deletion_policies_do_not_use_a_secret_whose_deletion_was_noticed_late() {
    let mut timings = quick();
    timings.secret_poll = 3 * BRIEF;
    timings.deleted_together = timings.secret_poll;
    let (stage, _fake) = with_connection_timings("secret-noticed-late", timings).await;

    stage.kubectl("delete secret/login").await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;
    disconnect(&stage).await;

    assert_eq!(remains_after_deleting(&stage).await, (vec![1], Some("FULL".to_owned())));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn deletion_policies_do_not_use_a_deleted_secret_that_came_back_invalid() {
    let (stage, _fake) = with_policies("secret-back-invalid").await;
    stage.kubectl("delete secret/login").await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;

    stage.apply_secret("login", json!({"username": "team"})).await;
    stage.until_message("SchemaRegistry", "default", "is missing or empty").await;
    disconnect(&stage).await;

    assert_eq!(remains_after_deleting(&stage).await, (vec![1], Some("FULL".to_owned())));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn waiting_deletion_names_the_deleted_registry_resource_and_runs_when_it_returns() {
    let (stage, _fake) = with_policies("secret-and-registry-return").await;
    stage.kubectl("label secret/login schemaregistrar.dev/credentials-").await;
    stage.until_registry_is("default", "False", "InvalidCredentials").await;
    disconnect(&stage).await;

    stage.kubectl("delete --wait=false rschema/orders rsubject/payments").await;

    let waiting = stage.until_message("Schema", "orders", "cannot carry out the deletion policy").await;
    assert!(waiting.message().contains(r#"SchemaRegistry "default" does not exist"#), "{}", waiting.message());
    connect_with_secret(&stage).await;
    assert_eq!(remains(&stage).await, (vec![], None));
    stage.end_without_vetting().await;
}
