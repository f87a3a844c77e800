//! Each printed line works as it is, with and without a registry.

use rstest::rstest;
use serde_json::json;
use test_support::changes::{avro, optional, text as text_field, timestamp};
use test_support::generated_changes::{self as generated, Field};
use test_support::harness::workspace::manifest;

use super::*;
use crate::fixture::paste::{paste_all, printed_lines};

const CHANGES: u64 = 25;
const CHECK: &str = "schema-registrar check --against-git HEAD";

fn with_registry(setting: &Setting) -> String {
    format!("{CHECK} {}", flags(&setting.fake.url()))
}

/// Pastes the lines of one command, and expects the other to pass too.
async fn assert_lines_work(setting: &Setting, least: usize) {
    let (offline, live) = (CHECK.to_owned(), with_registry(setting));
    assert!(paste_all(&setting.workspace, &offline).await >= least);
    for command in [offline, live] {
        setting.workspace.expect(command.trim_start_matches("schema-registrar "), 0, "").await;
    }
}

fn text(extension: &str, name: &str, fields: &[Field]) -> String {
    match extension {
        "avsc" => generated::avro(name, fields).to_string(),
        "jsonschema" => generated::json_schema(fields).to_string(),
        _ => format!("syntax = \"proto3\";\nmessage {name} {{\n{}}}\n", generated::protobuf(fields)),
    }
}

#[rstest]
#[tokio::test]
async fn lines_of_generated_changes_work(
    #[values("avsc", "jsonschema", "proto")] extension: &str,
    #[values(false, true)] asks_registry: bool,
) {
    let setting = Setting::new().await;
    let write = |version: usize| {
        for at in 0..CHANGES {
            let text = text(extension, &format!("Order{at}"), &generated::change(at).versions[version]);
            setting.workspace.write(&format!("schemas/c{at}-value.{extension}"), text);
        }
    };
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    write(1);
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;
    write(2);
    let (offline, live) = (CHECK.to_owned(), with_registry(&setting));
    let (printing, other) = if asks_registry { (live, offline) } else { (offline, live) };

    let pasted = paste_all(&setting.workspace, &printing).await;

    assert!(pasted >= 3, "only {pasted} lines");
    assert_eq!(printed_lines(&setting.workspace, &other).await, []);
    setting.workspace.expect(other.trim_start_matches("schema-registrar "), 0, "").await;
}

#[rstest]
#[case::violation(optional("at", "string"), optional("at", "long"))]
#[case::loss(text_field("user_id"), text_field("userId"))]
#[tokio::test]
async fn line_for_a_change_that_lands_again_after_its_revert_works(#[case] first: Value, #[case] second: Value) {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    for (fields, flags) in [(vec![], "--new-registry"), (vec![first], ""), (vec![], "")] {
        setting.workspace.write(ORDERS, avro(&fields));
        setting.workspace.commit();
        setting.apply(flags, 0, "").await;
    }
    setting.workspace.write(ORDERS, avro(&[second]));

    setting.workspace.expect("check --against-git HEAD", 1, "BreaksRevertedVersion").await;

    assert_lines_work(&setting, 1).await;
    setting.workspace.commit();
    setting.apply("", 0, "registered").await;
}

/// The revert cannot become the latest version, so the override has to name the reverted text.
#[rstest]
#[case::breaks_both_texts("id:string total:int")]
#[case::breaks_the_reverted_text("id:int total:int a:int=0")]
#[tokio::test]
async fn override_after_a_revert_that_stays_an_earlier_version_works(#[case] fields: &str) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    for (fields, flags) in [("id:int total:int", "--new-registry"), ("id:int", ""), ("id:int total:int", "")] {
        setting.commit_orders(fields);
        setting.apply(flags, 0, "").await;
    }
    setting.workspace.write(ORDERS, record("Order", fields));

    assert_lines_work(&setting, 1).await;

    setting.workspace.expect("check --against-git HEAD", 0, "but permitted by the override").await;
    setting.workspace.commit();
    setting.apply("", 0, "registered").await;
}

#[rstest]
#[case::violation(json!("long"), json!("string"))]
#[case::loss(timestamp("at", "millis")["type"].clone(), timestamp("at", "micros")["type"].clone())]
#[tokio::test]
async fn break_of_a_shared_type_prints_a_line_for_each_schema(
    #[case] old: Value,
    #[case] new: Value,
    #[values(false, true)] is_plain: bool,
) {
    let setting = Setting::new().await;
    let write = |name: &str, spec: &str, fields: Value| {
        let text = json!({"type": "record", "name": name, "fields": fields}).to_string();
        let name = name.to_lowercase();
        match is_plain {
            true => setting.workspace.write(&format!("schemas/{name}-value.avsc"), text),
            false => setting.workspace.write(&format!("schemas/{name}.yaml"), manifest(&name, spec, &text)),
        }
    };
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    write("Stamp", "", json!([{"name": "at", "type": old}]));
    for name in ["Order", "Refund"] {
        let reference = "references: [{name: Stamp, schemaRef: {name: stamp}, follow: Always}]";
        write(name, reference, json!([{"name": "stamp", "type": "Stamp"}]));
    }
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;

    write("Stamp", "", json!([{"name": "at", "type": new}]));

    assert_lines_work(&setting, 1).await;
}
