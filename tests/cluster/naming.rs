//! Subject name strategies and contexts.

use serde_json::json;

use super::fake::{Fake, Flavour};
use super::orders::{V1, WITH_CURRENCY};
use super::stage::Stage;

#[tokio::test]
async fn every_strategy_names_every_format_and_a_rename_is_rejected() {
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
async fn a_context_holds_subjects_references_and_settings() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(super::world::shared().await, "context", &fake.url()).await;
    stage.connect(json!({"context": "staging", "global": {"compatibility": "FULL"}})).await;
    let orders = stage.register("orders", V1, 1).await;
    assert_eq!(orders.text("/status/subject"), ":.staging:context.orders");
    assert_eq!(orders.text("/status/compatibility/level"), "FULL");
    stage
        .apply_schema(
            "list",
            super::deletion::LIST,
            json!({"references": [{"name": "Order", "schemaRef": {"name": "orders"}}]}),
        )
        .await;
    stage.until_version("list", 1).await;
    stage.apply(&stage.config("orders", "FORWARD")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.register("orders", WITH_CURRENCY, 2).await;
    stage.apply_schema("outside", V1, json!({"subject": ":.prod:orders"})).await;
    stage.until_schema_is("outside", "False", "InvalidSubject").await;
    let store = fake.backup();
    assert!(store.subjects.keys().chain(store.configs.keys()).all(|it| it.starts_with(":.staging:")), "{store:?}");
    stage.end_without_vetting().await;
}
