//! The operator handles Redpanda's differences from Confluent, as far as the fake emulates them.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Deployment, Fake, Flavour};
use test_support::harness::TIMEOUT;

use crate::fixture::orders::{LIST, V1, WITH_COUPON};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const REGISTER: &str = "POST /subjects/{}/versions";

/// A namespace that is connected to its own Redpanda, with these fields in the SchemaRegistry.
async fn connected(namespace: &str, deployment: Deployment, fields: Value) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Redpanda).await;
    fake.deploy(deployment);
    let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
    stage.connect(fields).await;
    stage.until_decided("SchemaRegistry", "default").await;
    (stage, fake)
}

#[tokio::test]
async fn protobuf_that_is_stored_with_absolute_type_names_is_adopted() {
    let (stage, fake) = Stage::with_fake("redpanda-protobuf", Flavour::Redpanda).await;
    let money = "package acme.common.v1; message Money { optional int64 cents = 1; }";
    let order = r#"syntax = "proto3"; package acme.orders.v1; import "money.proto";
        // The comment is not stored.
        message Order { common.v1.Money total = 1; }"#;
    let references = json!([{"name": "money.proto", "subject": stage.subject("money"), "version": 1}]);
    stage.registry.register(&stage.subject("money"), "PROTOBUF", money).await.ok();
    stage.registry.register_referring(&stage.subject("order"), "PROTOBUF", order, references.clone()).await.ok();
    assert!(stage.registry.texts(&stage.subject("order")).await[0].contains(" .acme.common.v1.Money total"));
    fake.clear_log();

    stage.apply_schema("money", money, json!({"schemaType": "PROTOBUF"})).await;
    stage.apply_schema("order", order, json!({"schemaType": "PROTOBUF", "references": references})).await;

    for name in ["money", "order"] {
        assert_eq!(stage.until_version(name, 1).await.advice("RegistryIgnoredChange"), None);
    }
    assert_eq!(fake.count(REGISTER), 0);
    stage.end().await;
}

#[tokio::test]
async fn a_json_schema_with_a_reference_is_changed_by_following_the_message() {
    let (stage, _fake) = Stage::with_fake("redpanda-json", Flavour::Redpanda).await;
    let order = |title, total: Value| json!({"title": title, "properties": {"total": total}}).to_string();
    let (referenced, inlined) = (json!({"$ref": "money.json"}), json!({"type": "number"}));
    let references = json!([{"name": "money.json", "schemaRef": {"name": "money"}}]);
    let referring = json!({"schemaType": "JSON", "references": references});
    stage.apply_schema("money", &inlined.to_string(), json!({"schemaType": "JSON"})).await;
    stage.apply_schema("order", &order("first", referenced.clone()), referring.clone()).await;
    stage.until_version("order", 1).await;

    stage.apply_schema("order", &order("second", referenced), referring).await;

    let rejected = stage.until_schema_is("order", "False", "InvalidSchema").await;
    assert!(rejected.message().contains("cannot compare JSON Schemas if either has a $ref"), "{rejected}");
    assert!(rejected.message().ends_with("and then restore the level"), "{rejected}");
    for (title, level, version) in [("second", "NONE", 2), ("third", "BACKWARD", 3)] {
        let fields = json!({"schemaType": "JSON", "compatibility": level});
        stage.apply_schema("order", &order(title, inlined.clone()), fields).await;
        stage.until_version("order", version).await;
    }
    stage.end().await;
}

#[rstest]
#[case::backward("BACKWARD", "Incompatible")]
#[case::none("NONE", "InvalidSchema")]
#[tokio::test]
async fn another_schema_type_is_sent_to_another_subject_without_an_offer_to_override(
    #[case] level: &str,
    #[case] reason: &str,
) {
    let (stage, _fake) = Stage::with_fake(&format!("redpanda-type-{}", level.to_lowercase()), Flavour::Redpanda).await;
    stage.registry.set_level(&stage.subject("orders"), level).await;
    stage.register("orders", V1, 1).await;

    stage.apply_schema("orders", r#"{"type": "object"}"#, json!({"schemaType": "JSON"})).await;

    let conditions = json!(stage.until_schema_is("orders", "False", reason).await.conditions()).to_string();
    assert!(conditions.contains("register it as another subject"), "{conditions}");
    assert!(!conditions.contains("override") && !conditions.contains("{compatibility"), "{conditions}");
    stage.end().await;
}

#[tokio::test]
async fn a_shadow_cluster_is_reported_as_read_only_until_the_failover() {
    let (stage, fake) = Stage::with_fake("redpanda-shadow", Flavour::Redpanda).await;
    fake.deploy(Deployment { is_shadow: true, ..Deployment::default() });

    stage.apply(&stage.schema("orders", V1)).await;
    stage.apply(&stage.config("payments", "FULL")).await;

    for (kind, name) in [("Schema", "orders"), ("SubjectConfig", "payments")] {
        let blocked = stage.until_decided(kind, name).await;
        assert_eq!(blocked.reason(), "RegistryReadOnly", "{blocked}");
        assert!(
            blocked.message().contains("shadow cluster") && blocked.message().contains("role: Replica"),
            "{blocked}"
        );
    }
    fake.deploy(Deployment::default());
    stage.until_all_are_ready(2).await;
    stage.end().await;
}

#[tokio::test]
async fn properties_are_stored_and_the_other_parts_of_a_contract_are_reported() {
    let (stage, fake) = Stage::with_fake("redpanda-metadata", Flavour::Redpanda).await;
    let owned = |owner| json!({"properties": {"owner": owner}});
    let tagged = json!({"properties": {"owner": "b"}, "tags": {"Order.id": ["KEY"]}});
    for (text, declared, version, stored) in [
        (V1, owned("a"), 1, owned("a")),
        (V1, owned("b"), 2, owned("b")),
        (V1, tagged.clone(), 2, owned("b")),
        (WITH_COUPON, tagged.clone(), 3, owned("b")),
        (WITH_COUPON, json!({}), 4, json!({})),
    ] {
        stage.apply_schema("orders", text, json!({"metadata": declared})).await;

        let orders = stage.until_version("orders", version).await;
        let names_tags = orders.advice("RegistryIgnoredChange").map(|it| it.contains("KEY") && !it.contains("owner"));
        assert_eq!(names_tags, (declared == tagged).then_some(true), "{orders}");
        assert_eq!(stage.registry.version(&stage.subject("orders"), version).await.unwrap()["metadata"], stored);
    }
    assert_eq!(fake.count(REGISTER), 4);

    // Redpanda would answer with the id of version 3, and keep version 4 as the latest.
    stage.apply_schema("orders", WITH_COUPON, json!({"metadata": owned("b")})).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn metadata_that_an_older_release_rejects_is_sent_with_the_first_change_after_an_upgrade() {
    let (stage, fake) = connected("redpanda-upgrade", Deployment::of_release([25, 3, 0]), json!({})).await;
    let fields = json!({"metadata": {"properties": {"owner": "a"}}});
    stage.apply_schema("orders", V1, fields.clone()).await;
    assert!(stage.until_version("orders", 1).await.advice("RegistryIgnoredChange").unwrap().contains("26.1"));

    fake.deploy(Deployment::default());
    // A changed connection is probed again.
    stage.connect(json!({"limits": {"timeoutSeconds": 119}})).await;
    stage.until_registry_is("default", "True", "Connected").await;

    assert_eq!(stage.recheck("orders").await.latest(), Some(1));
    stage.apply_schema("orders", WITH_COUPON, fields.clone()).await;
    assert_eq!(stage.until_version("orders", 2).await.advice("RegistryIgnoredChange"), None);
    assert_eq!(stage.registry.version(&stage.subject("orders"), 2).await.unwrap()["metadata"], fields["metadata"]);
    stage.end_without_vetting().await;
}

#[rstest]
#[case::with_contexts("on", Deployment::default())]
#[case::without_contexts("off", Deployment::of_release([26, 1, 0]))]
#[tokio::test]
async fn a_reference_from_a_context_to_the_default_context_is_registered(
    #[case] name: &str,
    #[case] setup: Deployment,
) {
    let (stage, fake) = connected(&format!("redpanda-reference-{name}"), setup, json!({})).await;
    stage.register("orders", V1, 1).await;
    let references = json!([{"name": "Order", "schemaRef": {"name": "orders"}}]);
    let fields = json!({"subject": ":.shop:list", "references": references});

    for _ in ["created", "adopted"] {
        stage.apply_schema("list", LIST, fields.clone()).await;
        let list = stage.until_decided("Schema", "list").await;
        assert!(list.is("Ready") && list.advice("RegistryIgnoredChange").is_none(), "{list}");
        stage.delete("Schema", "list").await;
    }

    assert_eq!(fake.count(REGISTER), 2);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn settings_of_a_context_are_not_written_while_contexts_are_disabled() {
    let fields = json!({"context": "shop", "global": {"compatibility": "FULL"}});
    let (stage, fake) = connected("redpanda-no-contexts", Deployment::of_release([26, 1, 0]), fields).await;

    stage.until_message("SchemaRegistry", "default", "schema_registry_enable_qualified_subjects").await;

    assert!(fake.log().iter().all(|it| !it.request.is_write()));
    stage.end().await;
}

/// A soft delete removes the subject's level, and Redpanda hides a new one until there is a version again.
#[tokio::test]
async fn the_level_of_a_soft_deleted_subject_returns_with_its_next_version() {
    let (stage, _fake) = Stage::with_fake("redpanda-revived", Flavour::Redpanda).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_all_are_ready(2).await;
    stage.vet().await;
    stage.delete("Schema", "orders").await;
    let hidden = stage.until("SubjectConfig", "orders", "Stalled", TIMEOUT, |it| it.is("Stalled")).await;
    assert!(hidden.message().contains("soft-deleted"), "{hidden}");

    stage.register("orders", WITH_COUPON, 2).await;

    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FULL"));
    stage.end_without_vetting().await;
}
