//! A new Schema for a subject with a past writes only what is safe, and says what is not.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::workspace::record;

use crate::fixture::stage::Stage;

fn order(fields: &str) -> String {
    record("Order", fields)
}

fn proto(fields: &str) -> String {
    format!("syntax = \"proto3\";\nmessage Order {{ {fields} }}")
}

fn state(symbols: &[&str]) -> String {
    let field = json!({"name": "state", "type": {"type": "enum", "name": "State", "symbols": symbols}});
    json!({"type": "record", "name": "Order", "fields": [field]}).to_string()
}

#[rstest]
#[case::avro("AVRO", order("id:int"), order("id:int a:int=0 b:int=0"))]
#[case::protobuf("PROTOBUF", proto("int32 id = 1;"), proto("int32 id = 1; optional string note = 2;"))]
#[tokio::test]
async fn addition_is_registered_as_advised(#[case] format: &str, #[case] old: String, #[case] new: String) {
    let (stage, _fake) = Stage::with_fake(&format!("additive-{}", format.to_lowercase()), Flavour::Confluent).await;
    stage.registry.register(&stage.subject("orders"), format, &old).await.ok();
    stage.apply_schema("orders", &new, json!({"schemaType": format})).await;
    let waiting = stage.until_schema_is("orders", "False", "NotAdopted").await;
    assert!(waiting.message().contains("set adoption: IfAdditive"), "{waiting}");

    stage.patch("Schema", "orders", json!({"spec": {"adoption": "IfAdditive"}})).await;

    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[rstest]
#[case::removal("removal", &[order("id:int a:int=0")], order("id:int b:int=0"), "not only an addition")]
#[case::outdated("outdated", &[order("id:int a:int=0"), order("id:int")], order("id:int a:int=0 b:int=0"), r#"restores field "a""#)]
#[case::symbol("symbol", &[state(&["A"])], state(&["A", "B"]), "may break readers")]
#[case::incompatible("break", &[order("id:int")], order("id:string"), "rejected anyway by the level BACKWARD")]
#[tokio::test]
async fn other_change_is_not_adopted(
    #[case] name: &str,
    #[case] history: &[String],
    #[case] new: String,
    #[case] why: &str,
) {
    let (stage, _fake) = Stage::with_fake(&format!("additive-{name}"), Flavour::Confluent).await;
    for text in history {
        stage.registry.register(&stage.subject("orders"), "AVRO", text).await.ok();
    }

    stage.apply_schema("orders", &new, json!({"adoption": "IfAdditive"})).await;

    let waiting = stage.until_decided("Schema", "orders").await;
    assert!(waiting.reason() == "NotAdopted" && waiting.message().contains(why), "{waiting}");
    stage.end().await;
}

#[tokio::test]
async fn deleted_version_is_not_an_addition() {
    let (stage, fake) = Stage::with_fake("additive-deleted", Flavour::Confluent).await;
    let subject = stage.subject("orders");
    for fields in ["id:int", "id:int a:int=0"] {
        stage.registry.register(&subject, "AVRO", &order(fields)).await.ok();
    }
    fake.behind("DELETE", &format!("/subjects/{subject}/versions/2"), Value::Null);

    stage.apply_schema("orders", &order("id:int a:int=0"), json!({"adoption": "IfAdditive"})).await;

    let waiting = stage.until_decided("Schema", "orders").await;
    assert!(waiting.message().contains("version 2, which was deleted"), "{waiting}");
    stage.end().await;
}

#[rstest]
#[case::broken("renamed-broken", "id:string", true)]
#[case::compatible("renamed-compatible", "id:long a:int=0", false)]
#[tokio::test]
async fn first_version_that_breaks_the_soft_deleted_one_is_reported(
    #[case] namespace: &str,
    #[case] fields: &str,
    #[case] is_reported: bool,
) {
    const CODE: &str = "BreaksDeletedVersion";
    let (stage, _fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    stage.apply_schema("orders", &order("id:long"), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    stage.delete("Schema", "orders").await;

    stage.apply_schema("renamed", &order(fields), json!({"subject": stage.subject("orders")})).await;

    assert_eq!(stage.until_version("renamed", 2).await.advice(CODE).is_some(), is_reported);
    assert_eq!(stage.recheck("renamed").await.advice(CODE).is_some(), is_reported);
    if is_reported {
        stage.until_event("Schema", "renamed", &format!("Warning {CODE}")).await;
    }
    stage.end_without_vetting().await;
}
