//! The strictest policy stalls none of the adopted Schemas that violate it, and a harmless edit of each is registered.

use serde_json::{Value, json};
use test_support::fake::Flavour;

use super::size;
use crate::fixture::judge::engine;
use crate::fixture::stage::{Stage, with_spec};

/// A new policy causes fewer requests. Each format needs this many Schemas, so that a read for each of them is noticed.
const REQUEST_LIMIT: usize = 100;

fn strictest() -> Value {
    json!({
        "name": "strictest",
        "enforcement": "Block",
        "minimumLevel": "FULL_TRANSITIVE",
        "schemaTypes": ["AVRO"],
        "failOn": ["RenameWithoutAlias", "NumberNotReserved", "EnumGrew", "InvalidElsewhere"],
        "require": ["Documentation", "EnumDefault", "NullableDefault", "ExplicitAdditionalProperties"],
        "fieldNames": "snake_case",
        "fields": ["event_id"],
        "tags": [{"fields": ["*email*"], "tag": "PII"}],
    })
}

/// The format and three texts: the first two are not compatible, and the third is a harmless edit of the second.
fn texts(number: usize) -> (&'static str, [String; 3]) {
    let versions = [("int", false), ("string", false), ("string", true)];
    let avro = |(email, is_edited): (&str, bool)| {
        let state = json!({"type": "enum", "name": "State", "symbols": ["NEW"]});
        let mut fields =
            vec![json!({"name": "userEmail", "type": ["null", email]}), json!({"name": "state", "type": state})];
        let note = json!({"name": "note", "doc": "A note.", "type": ["null", "string"], "default": null});
        fields.splice(0..0, is_edited.then_some(note));
        json!({"type": "record", "name": format!("R{number}"), "fields": fields}).to_string()
    };
    let protobuf = |(email, is_edited): (&str, bool)| {
        let (email, note) =
            (email.replace("int", "int32"), if is_edited { "// A note.\nstring note = 2;\n" } else { "" });
        format!("syntax = \"proto3\";\nmessage R{number} {{\n{email} userEmail = 1;\n{note}}}\n")
    };
    let json_schema = |(email, is_edited): (&str, bool)| {
        let properties = json!({"userEmail": {"type": email.replace("int", "integer")}});
        json!({"type": "object", "title": format!("R{number} {is_edited}"), "properties": properties}).to_string()
    };
    match number % 4 {
        0 => ("PROTOBUF", versions.map(protobuf)),
        1 => ("JSON", versions.map(json_schema)),
        _ => ("AVRO", versions.map(avro)),
    }
}

#[tokio::test]
async fn strictest_policy_stalls_no_adopted_schema() {
    let (stage, fake) = Stage::with_fake("new-policy", Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let limits = json!({"requestsPerSecond": 1000});
    stage.connect_and_wait(json!({"limits": limits})).await;
    let names: Vec<_> = (0..size(4 * REQUEST_LIMIT, 1000)).map(|number| format!("s{number}")).collect();
    let schemas = |version: usize| {
        let schema = |(number, name): (usize, &String)| {
            let (format, texts) = texts(number);
            with_spec(stage.schema(name, &texts[version]), json!({"schemaType": format}))
        };
        Vec::from_iter(names.iter().enumerate().map(schema))
    };
    for (number, name) in names.iter().enumerate() {
        let (format, texts) = texts(number);
        texts[..2].iter().for_each(|text| fake.store_verbatim(&stage.subject(name), format, text));
    }
    stage.apply_all(&schemas(1)).await;
    stage.until_all_are_ready(names.len()).await;
    let statuses = || stage.record.all().iter().filter(|snapshot| snapshot.kind == "Schema").count();
    let before = statuses();
    fake.clear_log();

    stage.connect_and_wait(json!({"limits": limits, "policies": [strictest()]})).await;
    // This one is judged after the policy has arrived.
    stage.apply(&stage.schema("new", &texts(2).1[0])).await;
    stage.until_schema_is("new", "False", "PolicyViolation").await;

    assert_eq!(stage.writes().await, 0);
    let (requests, new_statuses) = (fake.log().len(), statuses() - before);
    assert!(requests < REQUEST_LIMIT && new_statuses < 5, "{requests} requests and {new_statuses} statuses");
    stage.apply_all(&schemas(2)).await;
    for name in &names {
        stage.until_version(name, 3).await;
    }
    stage.end_without_vetting().await;
}
