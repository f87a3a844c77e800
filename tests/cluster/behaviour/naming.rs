//! Subject name strategies and contexts.

use serde_json::json;
use test_support::harness::workspace::record;

use crate::fixture::backend::{Backend, Extent, default_url};
use crate::fixture::features::Feature;
use crate::fixture::orders::{LIST, V1, WITH_CURRENCY};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

#[tokio::test]
async fn each_naming_strategy_derives_the_subject_and_a_record_rename_is_rejected() {
    let stage = Stage::new("naming").await;
    for (format, text, record) in [
        ("AVRO", r#"{"type": "record", "namespace": "naming", "name": "OldA", "fields": []}"#, "naming.OldA"),
        (
            "JSON",
            r#"{"$schema": "http://json-schema.org/draft-07/schema#", "title": "naming.OldJ", "type": "object"}"#,
            "naming.OldJ",
        ),
        ("PROTOBUF", r#"syntax = "proto3"; package naming; message OldP { string id = 1; }"#, "naming.OldP"),
    ] {
        let topic = format!("naming-{}", format.to_lowercase());
        for (suffix, naming, subject) in [
            ("topic", json!({"topic": topic, "role": "KEY"}), format!("{topic}-key")),
            ("record", json!({"strategy": "RECORD_NAME"}), record.to_owned()),
            ("both", json!({"strategy": "TOPIC_RECORD_NAME", "topic": topic}), format!("{topic}-{record}")),
        ] {
            let name = format!("{topic}-{suffix}");
            stage
                .apply(&stage.resource(
                    "Schema",
                    &name,
                    json!({"schemaType": format, "schema": text, "subjectNaming": naming}),
                ))
                .await;
            assert_eq!(stage.until_version(&name, 1).await.text("/status/subject"), subject);
            assert_eq!(stage.registry.versions(&subject).await, [1]);
        }
        let name = format!("{topic}-record");
        stage.patch("Schema", &name, json!({"spec": {"schema": text.replace("Old", "New")}})).await;
        stage.until_message("Schema", &name, "this edit would move the Schema").await;
        assert!(stage.registry.versions(&record.replace("Old", "New")).await.is_empty());
        stage.patch("Schema", &name, json!({"spec": {"schema": text}})).await;
        stage.until_version(&name, 1).await;
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn spec_context_scopes_subjects_references_and_settings() {
    let Some(backend) = Backend::select("context", Extent::OwnSubjects, &[Feature::Contexts]).await else { return };
    let stage = Stage::on(shared().await, "context", backend).await;
    stage.connect(json!({"context": "shop", "global": {"compatibility": "FULL"}})).await;
    let orders = stage.register("orders", V1, 1).await;
    assert_eq!(orders.text("/status/subject"), ":.shop:context.orders");
    assert_eq!(orders.text("/status/compatibility/level"), "FULL");
    stage.apply_schema("list", LIST, json!({"references": [{"name": "Order", "schemaRef": {"name": "orders"}}]})).await;
    stage.until_version("list", 1).await;
    stage.apply(&stage.config("orders", "FORWARD")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.register("orders", WITH_CURRENCY, 2).await;
    stage.apply_schema("outside", V1, json!({"subject": ":.prod:orders"})).await;
    stage.until_schema_is("outside", "False", "InvalidSubject").await;
    assert_eq!(stage.registry.versions(":.shop:context.orders").await, [1, 2]);
    assert_eq!(stage.registry.level(":.shop:").await.as_deref(), Some("FULL"));
    for outside in ["context.orders", ":.prod:orders"] {
        assert_eq!((stage.registry.versions(outside).await, stage.registry.level(outside).await), (vec![], None));
    }
    assert_eq!(stage.registry.get("/config").await["compatibilityLevel"], "BACKWARD");
    stage.end_without_vetting().await;
}

/// A registry without contexts treats the prefix as part of the name, and does not add it to a reference.
#[tokio::test]
async fn a_reference_by_subject_stays_in_its_context() {
    let stage = Stage::bare(shared().await, "context-reference", &default_url().await).await;
    let money = stage.subject("money");
    stage.registry.register(&money, "AVRO", &record("shop.Money", "amount:string")).await.ok();
    stage.connect(json!({"context": "stage"})).await;
    stage.register("money", &record("shop.Money", "cents:long"), 1).await;

    let references = json!({"references": [{"name": "shop.Money", "subject": money, "version": "latest"}]});
    stage.apply_schema("order", &record("shop.Order", "total:shop.Money"), references).await;

    assert_eq!(stage.until_version("order", 1).await.advice("RegistryIgnoredChange"), None);
    let users = async |subject: &str| stage.registry.get(&format!("/subjects/{subject}/versions/1/referencedby")).await;
    let id = &stage.registry.version(":.stage:context-reference.order", 1).await.unwrap()["id"];
    assert_eq!((users(&format!(":.stage:{money}")).await, users(&money).await), (json!([id]), json!([])));
    stage.recheck("order").await;
    assert_eq!(stage.writes().await, 2);
    stage.end_without_vetting().await;
}
