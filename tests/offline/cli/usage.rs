//! `usage` lists the fields of a subject against its consumers.

use serde_json::json;
use test_support::harness::workspace::{Workspace, consumer, manifest};

use crate::cli::repository::{avro, committed, resource};

fn two_consumers() -> Workspace {
    committed(&[
        ("orders.yaml", &resource("orders-value", "id:string user_id:string coupon:string")),
        (
            "invoicing.yaml",
            &consumer("invoicing", "orders-value", r##"contact: "#team-billing""##, &avro("id:string user_id:string")),
        ),
        ("shipping.yaml", &consumer("shipping", "orders-value", "enforcement: Warn", &avro("id:string"))),
        ("other.yaml", &consumer("other", "refunds-value", "", &avro("coupon:string"))),
    ])
}

#[tokio::test]
async fn usage_table_matches_the_one_in_the_guide() {
    let guide = include_str!("../../../docs/guides/consumers.md")
        .split_once("$ schema-registrar usage orders-value\n")
        .unwrap()
        .1;
    assert_eq!(two_consumers().expect("usage orders-value", 0, "").await, guide.split_once("```").unwrap().0);
}

#[tokio::test]
async fn usage_json_lists_the_readers_of_each_field() {
    let table = two_consumers().report("usage orders-value").await;
    let fields = json!([
        {"path": "id", "type": "string", "readBy": ["default/invoicing", "default/shipping"], "unread": false},
        {"path": "user_id", "type": "string", "readBy": ["default/invoicing"], "unread": false},
        {"path": "coupon", "type": "string", "readBy": [], "unread": true},
    ]);
    assert_eq!([&table["fields"], &table["complete"]], [&fields, &json!(true)]);
}

#[tokio::test]
async fn no_field_is_called_unread_while_a_consumer_is_unknown() {
    let it = two_consumers();
    it.write("audit.yaml", consumer("audit", "orders-value", "version: 1", ""));
    assert!(!it.expect("usage orders-value", 1, "only the registry has its version 1").await.contains("unread"));
    assert_eq!(it.report("usage orders-value").await["fields"][2]["unread"], json!(null));
}

#[tokio::test]
async fn invalid_blocking_consumer_counts_as_a_reader_of_every_field() {
    let repository = two_consumers();
    repository.write("audit.yaml", consumer("audit", "orders-value", "enforcement: Block", "{"));
    let table = repository.report("usage orders-value").await;
    assert_eq!(table["fields"][2]["readBy"], json!(["default/audit"]), "{table}");
}

#[tokio::test]
async fn protobuf_fields_are_matched_by_number_at_any_depth() {
    let text = |total: &str| {
        format!("syntax = \"proto3\";\nmessage Order {{ Money total = 2; }}\nmessage Money {{ {total} }}")
    };
    let it = committed(&[
        ("a.yaml", &manifest("a", "schemaType: PROTOBUF", &text("int64 minor_units = 1; string currency = 2;"))),
        ("reader.yaml", &consumer("reader", "a", "schemaType: PROTOBUF", &text("int64 minorUnits = 1;"))),
    ]);
    let table = it.report("usage a").await;
    let unread: Vec<_> =
        table["fields"].as_array().unwrap().iter().map(|it| json!([it["path"], it["unread"]])).collect();
    assert_eq!(json!(unread), json!([["total", false], ["total.minor_units", false], ["total.currency", true]]));
}

#[tokio::test]
async fn an_unknown_subject_or_an_invalid_consumer_is_an_error() {
    let it = two_consumers();
    it.expect("usage order-value", 2, r#"found no Schema for subject "order-value""#).await;
    it.expect("usage orders-value --registry-name typo", 2, "correct --registry-name").await;
    let valid = consumer("audit", "orders-value", "enforcement: Warn", &avro("coupon:string"));
    for (right, wrong, message) in [
        ("Warn", "1", "spec.enforcement"),
        ("subject:", "subjcet:", "did you mean subject?"),
        ("SchemaConsumer", "Schemaconsumer", "did you mean SchemaConsumer?"),
    ] {
        it.write("audit.yaml", valid.replace(right, wrong));
        it.expect("usage orders-value", 2, message).await;
    }
}
