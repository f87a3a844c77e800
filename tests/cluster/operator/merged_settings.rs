//! On a Confluent that merges its scopes, the level in force is read rightly, and no inherited setting is copied.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Deployment, Fake, Flavour};
use test_support::harness::TIMEOUT;

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

async fn unconnected(namespace: &str, release: [u32; 3]) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Confluent84).await;
    fake.judge(engine(Flavour::Confluent84));
    fake.deploy(Deployment::of_release(release));
    // Otherwise the operator would take the fakes of all tests for one registry.
    fake.set_cluster_id(namespace);
    (Stage::bare(shared().await, namespace, &fake.url()).await, fake)
}

pub async fn on_release(namespace: &str, release: [u32; 3]) -> (Stage<'static>, Fake) {
    let (stage, fake) = unconnected(namespace, release).await;
    stage.connect_and_wait(json!({})).await;
    (stage, fake)
}

/// A registry with this global level, in which the config of `orders` has nothing but `normalize`.
pub async fn normalizing_under(namespace: &str, global: &str) -> (Stage<'static>, Fake) {
    let (stage, fake) = on_release(namespace, [8, 4, 2]).await;
    normalize_under(&stage, &fake, global).await;
    (stage, fake)
}

async fn normalize_under(stage: &Stage<'_>, fake: &Fake, global: &str) {
    fake.behind("PUT", &format!("/config/{}", stage.subject("orders")), json!({"normalize": true}));
    stage.connect_and_wait(json!({"global": {"compatibility": global}})).await;
}

/// The config of `orders` as it is stored, which no request shows.
pub fn stored_config(stage: &Stage<'_>, fake: &Fake) -> Value {
    json!(fake.backup().configs.get(&stage.subject("orders")))
}

#[rstest]
#[case::under_none("merged-none", "NONE")]
#[case::under_the_same_level("merged-same", "BACKWARD")]
#[tokio::test]
async fn declared_backward_is_written_once(#[case] namespace: &str, #[case] global: &str) {
    let (stage, fake) = normalizing_under(namespace, global).await;

    stage.apply_schema("orders", V1, json!({"compatibility": "BACKWARD"})).await;
    stage.until_version("orders", 1).await;
    let orders = stage.recheck("orders").await;

    assert_eq!(stored_config(&stage, &fake), json!({"compatibility": "BACKWARD", "normalize": true}));
    assert_eq!(orders.text("/status/compatibility/levelSource"), "Subject");
    assert_eq!(fake.count("PUT /config/{}"), 1);
    stage.end().await;
}

#[rstest]
#[case::known_release("merged-known", [8, 4, 2])]
#[case::later_release("merged-later", [9, 1, 0])]
#[tokio::test]
async fn inherited_level_is_in_force(#[case] namespace: &str, #[case] release: [u32; 3]) {
    let (stage, fake) = on_release(namespace, release).await;
    normalize_under(&stage, &fake, "FULL_TRANSITIVE").await;

    let orders = stage.register("orders", V1, 1).await;

    assert_eq!(orders.text("/status/compatibility/level"), "FULL_TRANSITIVE");
    assert_eq!(orders.text("/status/compatibility/levelSource"), "Global");
    stage.end().await;
}

#[tokio::test]
async fn first_config_has_no_copies_and_a_reset_leaves_none() {
    let (stage, fake) = Stage::with_fake("merged-copies", Flavour::Confluent84).await;
    fake.behind("PUT", "/config", json!({"compatibility": "FULL", "validateRules": true}));

    stage.apply_config("orders", json!({"normalize": true, "deletionPolicy": "Reset"})).await;
    let config = stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stored_config(&stage, &fake), json!({"normalize": true}));
    assert_eq!(config.text("/status/compatibility/level"), "FULL");
    assert!(config.object["status"]["advice"].is_null(), "{config}");

    fake.behind("PUT", &format!("/config/{}", stage.subject("orders")), json!({"validateFields": true}));
    stage.delete("SubjectConfig", "orders").await;
    assert_eq!(stored_config(&stage, &fake), json!({"validateFields": true}));
    stage.end().await;
}

#[rstest]
#[case::stricter_than_the_default("merged-revert-full", "FULL")]
#[case::the_default("merged-revert-default", "BACKWARD")]
#[tokio::test]
async fn reverted_level_is_inherited_again(#[case] namespace: &str, #[case] global: &str) {
    let (stage, fake) = normalizing_under(namespace, global).await;
    stage.register("orders", V1, 1).await;
    stage.apply_schema("orders", WITH_COUPON, json!({"compatibility": "NONE"})).await;
    stage.until_version("orders", 2).await;

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;

    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.text("/status/compatibility/level"), global);
    assert_eq!(stored_config(&stage, &fake), json!({"normalize": true}));
    stage.end().await;
}

#[tokio::test]
async fn copies_from_before_an_upgrade_of_the_registry_still_follow_their_source() {
    let (stage, fake) = Stage::with_fake("merged-upgrade", Flavour::Confluent).await;
    stage.apply_config("orders", json!({"normalize": true})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stored_config(&stage, &fake)["compatibility"], "BACKWARD");

    fake.deploy(Deployment::of_release([8, 4, 2]));
    stage.connect_and_wait(json!({"limits": {"timeoutSeconds": 20}})).await;
    stage.watch_for_drift().await;
    stage.pass_drift_checks().await;
    fake.behind("PUT", "/config", json!({"compatibility": "FULL", "validateRules": true}));
    let follows = |config: &Snapshot| config.is("Ready") && config.text("/status/compatibility/level") == "FULL";
    stage.until("SubjectConfig", "orders", "Ready at FULL", TIMEOUT, follows).await;

    assert_eq!(stored_config(&stage, &fake), json!({"compatibility": "FULL", "normalize": true}));
    stage.end().await;
}

/// Release 0.9.0 has left this state: a record of BACKWARD without an earlier level, and a config without a level.
#[rstest]
#[case::of_a_schema("merged-old-schema", "Schema")]
#[case::of_a_subject_config("merged-old-config", "SubjectConfig")]
#[tokio::test]
async fn level_that_was_never_written_loosens_only_with_an_edit(#[case] namespace: &str, #[case] kind: &'static str) {
    let (stage, fake) = normalizing_under(namespace, "FULL").await;
    let path = format!("/config/{}", stage.subject("orders"));
    fake.behind("PUT", &path, json!({"compatibility": "BACKWARD"}));
    let declare = async |fields: Value| {
        if kind == "Schema" {
            stage.apply_schema("orders", V1, fields).await;
        } else {
            stage.apply_config("orders", fields).await;
        }
        assert!(stage.until_decided(kind, "orders").await.is("Ready"));
    };
    declare(json!({"compatibility": "BACKWARD"})).await;

    fake.behind("PUT", &path, json!({"compatibility": null}));
    stage.watch_for_drift().await;
    let shows_full = |found: &Snapshot| found.is("Ready") && found.text("/status/compatibility/level") == "FULL";
    if kind == "Schema" {
        stage.until(kind, "orders", "Ready at FULL", TIMEOUT, shows_full).await;
    } else {
        let held = stage.until(kind, "orders", "NotHeld", TIMEOUT, |found| found.reason() == "NotHeld").await;
        assert!(held.to_string().contains("put FULL in spec.compatibility"), "{held}");
        stage.register("orders", V1, 1).await;
        stage.register("orders", WITH_COUPON, 2).await;
    }
    assert_eq!(fake.count("PUT /config/{}"), 0);

    if kind == "SubjectConfig" {
        declare(json!({"compatibility": "FULL"})).await;
    }
    declare(json!({"compatibility": "BACKWARD", "normalize": true})).await;
    assert_eq!(stored_config(&stage, &fake)["compatibility"], "BACKWARD");
    declare(json!({"normalize": true})).await;
    stage.until(kind, "orders", "Ready at FULL", TIMEOUT, shows_full).await;
    stage.end().await;
}

#[tokio::test]
async fn own_backward_in_a_looser_context_returns_after_a_revert() {
    let (stage, fake) = unconnected("merged-context", [8, 4, 2]).await;
    let subject = stage.context() + &stage.subject("orders");
    stage.registry.set_level(&stage.context(), "NONE").await;
    stage.registry.set_config(&subject, json!({"compatibility": "BACKWARD", "normalize": true})).await;
    stage.connect_in_context(json!({})).await;
    stage.register("orders", V1, 1).await;
    stage.apply_schema("orders", V1, json!({"compatibility": "NONE"})).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.register("orders", V1, 1).await;

    assert_eq!(fake.backup().configs[&subject]["compatibility"], "BACKWARD");
    stage.end_without_vetting().await;
}

#[rstest]
#[case::observed("merged-observed", json!({"management": "Observe"}), "READWRITE")]
#[case::read_only("merged-read-only", json!({}), "READONLY")]
#[tokio::test]
async fn backward_that_may_be_set_already_needs_no_write(
    #[case] namespace: &str,
    #[case] spec: Value,
    #[case] mode: &str,
) {
    let (stage, _fake) = on_release(namespace, [8, 4, 2]).await;
    let config = json!({"compatibility": "BACKWARD", "normalize": true});
    stage.registry.set_config(&stage.subject("orders"), config.clone()).await;
    stage.registry.set_mode(&stage.subject("orders"), mode).await;
    stage.connect_and_wait(spec).await;

    stage.apply_config("orders", config).await;

    assert_eq!(stage.until_decided("SubjectConfig", "orders").await.reason(), "InSync");
    stage.end().await;
}
