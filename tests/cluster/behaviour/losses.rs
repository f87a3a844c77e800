//! A change that loses data is rejected, until it is corrected, acknowledged or overridden.

use serde_json::{Value, json};
use test_support::harness::workspace::record;

use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

/// Each field is a string with a default.
fn order(names: &str) -> String {
    record("Order", &Vec::from_iter(names.split(' ').map(|name| format!("{name}:string=\"\""))).join(" "))
}

/// The line to paste.
fn offered(rejected: &Snapshot) -> Value {
    serde_saphyr::from_str(rejected.message().split_once("add to spec: ").expect("an offer").1).expect("YAML")
}

#[tokio::test]
async fn rename_is_rejected_until_it_has_its_alias() {
    let stage = Stage::new("loss-alias").await;
    stage.register("orders", &order("user_id"), 1).await;

    stage.apply(&stage.schema("orders", &order("userId"))).await;

    let rejected = stage.until_schema_is("orders", "False", "LosesData").await;
    assert!(rejected.is("Stalled") && rejected.state("Compatible") == "False", "{rejected}");
    assert!(rejected.text("/status/advice/0/path").starts_with("Order.user_id@"), "{rejected}");
    let (cause, _line) = rejected.message().split_once("; to register it anyway").unwrap();
    assert!(cause.len() <= 300 && cause.ends_with(r#"add alias "user_id" to field "userId""#), "{cause}");
    stage.until_event("Schema", "orders", "Warning LosesData").await;
    assert_eq!(stage.writes().await, 1);

    stage.register("orders", &order("userId").replace(r#""userId""#, r#""userId", "aliases": ["user_id"]"#), 2).await;
    stage.end().await;
}

#[tokio::test]
async fn printed_line_passes_its_loss_and_no_later_one() {
    let stage = Stage::new("loss-acknowledged").await;
    stage.register("orders", &order("user_id shop_id"), 1).await;
    stage.apply(&stage.schema("orders", &order("userId shop_id"))).await;
    let line = offered(&*stage.until_schema_is("orders", "False", "LosesData").await);

    stage.apply_schema("orders", &order("userId shop_id"), line.clone()).await;

    let orders = stage.until_version("orders", 2).await;
    assert_eq!(orders.advice("RenameWithoutAlias"), None, "{orders}");
    let event = stage.until_event("Schema", "orders", "Warning LosesData: registered version 2").await;
    assert!(event.contains("Order.user_id@") && event.ends_with(": intended"), "{event}");
    stage.apply_schema("orders", &order("shopId userId"), line).await;
    stage
        .until_message("Schema", "orders", r#"spec.acknowledge: {code: RenameWithoutAlias, path: "Order.shop_id@"#)
        .await;
    stage.end().await;
}

#[tokio::test]
async fn many_losses_are_offered_one_override() {
    let stage = Stage::new("loss-overridden").await;
    stage.register("orders", &order("a_a b_b c_c d_d e_e f_f"), 1).await;
    let renamed = order("aA bB cC dD eE fF");
    stage.apply(&stage.schema("orders", &renamed)).await;
    let block = offered(&*stage.until_schema_is("orders", "False", "LosesData").await);

    stage.apply_schema("orders", &renamed, block).await;

    assert_eq!(stage.until_version("orders", 2).await.object["status"]["override"]["version"], 2);
    stage.until_event("Schema", "orders", "Warning RenameWithoutAlias").await;
    stage.end().await;
}

#[tokio::test]
async fn key_gets_a_new_id_only_if_acknowledged_and_keeps_its_old_one_in_a_revert() {
    let stage = Stage::new("loss-key").await;
    let first = stage.register("orders-key", &order("id"), 1).await;
    stage.apply(&stage.schema("orders-key", &order("id shop"))).await;
    let line = offered(&*stage.until_schema_is("orders-key", "False", "LosesData").await);
    stage.apply_schema("orders-key", &order("id shop"), line).await;
    stage.until_version("orders-key", 2).await;

    stage.apply(&stage.schema("orders-key", &order("id"))).await;

    let reverted = stage.until_schema_is("orders-key", "True", "EarlierVersion").await;
    assert_eq!(reverted.object["status"]["ownId"], first.object["status"]["id"], "{reverted}");
    assert_eq!(stage.writes().await, 2);
    stage.end().await;
}

#[tokio::test]
async fn protobuf_message_with_one_number_twice_is_invalid() {
    let stage = Stage::new("loss-number-twice").await;
    let text = "syntax = \"proto3\";\nmessage M { string name = 2; string mail = 2; }\n";

    stage.apply_schema("users", text, json!({"schemaType": "PROTOBUF"})).await;

    let rejected = stage.until_schema_is("users", "False", "InvalidSchema").await;
    assert!(rejected.message().contains(r#"has number 2 for both "name" and "mail""#), "{rejected}");
    assert_eq!(stage.writes().await, 0);
    stage.end().await;
}
