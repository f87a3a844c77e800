//! A ClusterSchemaRegistry and its access rules.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::registries::shared_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

fn shared(fields: Value) -> Value {
    let reference = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    with_spec(json!({"spec": reference}), fields)["spec"].take()
}

#[tokio::test]
async fn access_rules_limit_the_namespaces_subjects_and_values_of_a_cluster_registry() {
    let (world, url) = (World::lease("access").await, shared_registry().await.url());
    world.restart_operator_with(&[], &[("POD_NAMESPACE", "access-platform")]).await;
    let (platform, shop, other) = tokio::join!(
        Stage::bare(&world, "access-platform", &url),
        Stage::bare(&world, "shop", &url),
        Stage::bare(&world, "other", &url)
    );
    platform.apply_secret("key", json!({"key": "value"})).await;
    let grant = async |allow: Value| {
        let rule =
            json!({"namespaceSelector": {"matchLabels": {"team": "shop"}}, "subjects": ["shop.*"], "allow": allow});
        let headers = json!([{"name": "X-Key", "secretKeyRef": {"name": "key", "key": "key"}}]);
        platform
            .apply_all(&[platform.resource(
                "ClusterSchemaRegistry",
                "main",
                json!({"urls": [url], "headers": headers, "access": [rule]}),
            )])
            .await;
    };
    grant(json!({"levels": ["FULL"]})).await;
    platform.kubectl("wait --for=condition=Ready rcregistry/main --timeout=150s").await;

    // An older Schema that uses the namespace's own SchemaRegistry can neither write to the subject nor own it.
    other.connect(json!({"identity": "another"})).await;
    other.apply_schema("orders", WITH_CURRENCY, json!({"subject": "shop.orders"})).await;
    other.until_schema_is("orders", "False", "AccessDenied").await;
    other.connect(json!({"global": {"compatibility": "FULL"}})).await;
    other.until_registry_is("default", "False", "AccessDenied").await;

    shop.apply_schema("orders", V1, shared(json!({}))).await;
    shop.until_message("Schema", "orders", "admit this namespace").await;
    shop.kubectl("label namespace shop team=shop").await;
    shop.until_version("orders", 1).await;
    shop.apply_schema("bank", V1, shared(json!({"subject": "access-bank"}))).await;
    shop.until_schema_is("bank", "False", "AccessDenied").await;
    shop.apply(&with_spec(shop.config("frozen", "FULL"), shared(json!({"mode": "READONLY"})))).await;
    shop.until_message("SubjectConfig", "frozen", "does not allow mode: READONLY").await;

    for (fields, what) in [
        (json!({"deletionPolicy": "HardDelete"}), "deletionPolicy: HardDelete"),
        (json!({"override": {"fingerprint": "a", "replacesFingerprint": "b", "reason": "c"}}), "spec.override"),
        (json!({"compatibility": "NONE"}), "compatibility: NONE"),
    ] {
        shop.apply_schema("orders", WITH_COUPON, shared(fields)).await;
        shop.until_message("Schema", "orders", &format!("does not allow {what}")).await;
    }
    assert_eq!(shop.registry.versions("shop.orders").await, [1]);
    grant(json!({})).await;
    shop.until_version("orders", 2).await;

    shop.kubectl("label namespace shop team-").await;
    shop.until_message("Schema", "orders", "this namespace").await;
    assert!(shop.registry.versions("access-bank").await.is_empty());
    tokio::join!(platform.end(), shop.end(), other.end());
}

#[tokio::test]
async fn team_is_offered_only_the_registries_and_overrides_that_it_may_use() {
    let world = World::lease("offers").await;
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(&world, "offers", &fake.url()).await;
    let registry =
        |name, access| stage.resource("ClusterSchemaRegistry", name, json!({"urls": [fake.url()], "access": access}));
    let main = |may_override| registry("main", json!([{"namespaceSelector": {}, "allow": {"override": may_override}}]));
    let closed = registry("closed", json!([{"namespaceSelector": {"matchLabels": {"team": "bank"}}}]));
    stage.apply_all(&[main(false), closed]).await;
    stage.apply_schema("orders", V1, shared(json!({}))).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", WITH_CURRENCY, shared(json!({}))).await;
    let verdict = |schema: &Snapshot| schema.condition("Compatible").unwrap()["message"].to_string();
    let rejected = verdict(&*stage.until_schema_is("orders", "False", "Incompatible").await);
    stage.apply_all(&[stage.schema("forgot", V1), stage.config("forgot", "FULL")]).await;
    let schema = stage.until_schema_is("forgot", "False", "RegistryNotFound").await;
    let config = stage.until_config_is("forgot", "False", "RegistryNotFound").await;

    let usable = "may use registryRef: {kind: ClusterSchemaRegistry, name: main};";
    let found =
        [rejected.contains("allows no override"), schema.message().contains(usable), config.message().contains(usable)];
    assert_eq!(found, [true; 3], "{rejected}\n{schema}\n{config}");

    stage.apply_all(&[main(true)]).await;
    stage
        .until("Schema", "orders", "offered an override", TIMEOUT, |schema| verdict(schema).contains("add to spec"))
        .await;
    stage.end().await;
}
