//! A finding names its cause, and is shown to those whom it concerns.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::changes::{self, aliased, object, optional, text};
use test_support::harness::workspace::{Workspace, consumer, manifest, record};

use crate::cli::repository::{CHECK, avro, committed};

#[tokio::test]
async fn duplicate_yaml_key_is_named() {
    let workspace = committed(&[("a.yaml", &manifest("a", "schema: x", &avro("id:int")))]);

    let ran = workspace.pipe("check a.yaml", "").await;

    assert!(ran.code != 0 && (ran.stdout + &ran.stderr).contains(r#"the key "schema" appears twice"#));
}

#[tokio::test]
async fn denial_of_a_level_lists_the_allowed_ones() {
    let registry = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: ClusterSchemaRegistry\nmetadata: {name: main}\n\
                    spec: {urls: ['http://a'], access: [{namespaceSelector: {}, allow: {levels: [FULL, BACKWARD]}}]}\n";
    let fields = "registryRef: {kind: ClusterSchemaRegistry, name: main}\n  compatibility: NONE";
    let workspace = committed(&[("r.yaml", registry), ("a.yaml", &manifest("a", fields, &avro("id:int")))]);

    workspace.expect("check", 1, "does not allow compatibility: NONE for this subject, but only FULL, BACKWARD;").await;
}

#[tokio::test]
async fn accented_letter_in_a_header_is_no_control_character() {
    let properties = "schema.registry.url=http://127.0.0.1:9\nrequest.header.X-Team=Zürich\n";
    let workspace = committed(&[("client.properties", properties)]);

    workspace.expect("export --dir out --command-config client.properties", 2, "a character that is not ASCII").await;
}

const ORDERS: &str = "orders-value.avsc";

fn changed(old: &[Value], new: &[Value]) -> Workspace {
    let workspace = committed(&[(ORDERS, &changes::avro(old))]);
    workspace.write(ORDERS, changes::avro(new));
    workspace
}

#[rstest]
#[case::optional(text("note"), "use the default null")]
#[case::required(json!({"name": "note", "type": "string"}), "do not know the new name and fail")]
#[tokio::test]
async fn rename_with_an_alias_warns_that_old_readers_lose_the_field(#[case] old: Value, #[case] effect: &str) {
    let mut new = aliased(old.clone(), "note");
    new["name"] = json!("comment");
    let workspace = changed(&[old], &[new]);

    let output = workspace.expect(CHECK, 0, "warning[OldReadersLoseField]").await;

    assert!(output.contains(effect), "{output}");
    let selected = workspace.pipe(&format!("{CHECK} --fail-on advice"), "").await.stdout;
    assert!(selected.contains("warning[OldReadersLoseField]"), "{selected}");
    workspace.expect(&format!("{CHECK} --fail-on OldReadersLoseField"), 1, "error[OldReadersLoseField]").await;
    workspace.write("billing.yaml", consumer("billing", "orders-value", "", &changes::avro(&[])));
    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[rstest]
#[case::outermost("Order")]
#[case::nested("Money")]
#[tokio::test]
async fn rejected_name_gets_its_warning_once_it_has_an_alias(#[case] name: &str) {
    let money: Value = record("Money", "cents:long").parse().unwrap();
    let old = json!({"type": "record", "name": "Order", "fields": [{"name": "total", "type": money}]}).to_string();
    let workspace = committed(&[(ORDERS, &old)]);
    workspace.write(ORDERS, old.replace(name, "Other"));

    let output = workspace.expect(CHECK, 1, "error[NAME_MISMATCH]").await;

    assert!(!output.contains("FullNameChanged"), "{output}");
    workspace.expect(&format!("{CHECK} --verbose"), 1, "warning[FullNameChanged]").await;
    workspace.write(ORDERS, old.replace(name, &format!(r#"Other", "aliases": ["{name}"], "doc": ""#)));
    workspace.expect(CHECK, 0, "warning[FullNameChanged]").await;
}

#[tokio::test]
async fn repair_of_a_moved_file_names_the_subject_that_it_had() {
    let fields = "id:int name:string note:string total:long";
    let workspace = committed(&[(ORDERS, &avro(fields))]);
    workspace.remove(ORDERS);
    workspace.write("sales-value.avsc", avro(&format!("{fields} tax:Unknown")));
    workspace.commit();
    workspace.write("sales-value.avsc", avro(fields));

    workspace.expect(CHECK, 1, r#"changes from "orders-value" (in orders-value.avsc) to "sales-value""#).await;
}

#[tokio::test]
async fn long_cause_leaves_room_for_the_remedy() {
    let state = |count: usize| {
        let symbols = Vec::from_iter((0..count).map(|number| format!("NOTIFICATION_RESCHEDULED_{number}")));
        json!({"name": "state", "type": {"type": "enum", "name": "State", "symbols": symbols}})
    };

    changed(&[state(1)], &[state(21)]).expect(CHECK, 0, "…; upgrade all readers before").await;
}

#[tokio::test]
async fn plain_removal_gets_no_warning() {
    changed(&[text("note")], &[]).expect(CHECK, 0, "0 warnings").await;
}

#[rstest]
#[case::human("human", "error[DefaultChanged]")]
#[case::json("json", r#""severity": "error""#)]
#[case::sarif("sarif", r#""level": "error""#)]
#[case::github("github", "::error file=")]
#[case::markdown("markdown", "**error** DefaultChanged")]
#[tokio::test]
async fn warning_that_fails_the_command_is_an_error(#[case] format: &str, #[case] expected: &str) {
    let count = |default: u8| [json!({"name": "count", "type": "int", "default": default})];
    let workspace = changed(&count(0), &count(1));

    let passing = workspace.expect(&format!("{CHECK} -o {format}"), 0, "DefaultChanged").await;
    let failing = workspace.expect(&format!("{CHECK} -o {format} --fail-on advice"), 1, expected).await;

    assert!(
        !passing.contains(expected) && failing.contains("code: DefaultChanged") != (format == "markdown"),
        "{failing}"
    );
}

#[tokio::test]
async fn warnings_for_clients_of_the_latest_version_share_one_line() {
    let workspace = changed(&[json!({"name": "total", "type": "int"})], &[]);

    let output = workspace.expect(CHECK, 0, "note: warnings only for clients with use.latest.version: ").await;

    assert!(output.contains("1 LatestClients") && output.contains("0 warnings"), "{output}");
}

#[tokio::test]
async fn json_schema_keeps_the_warning_for_clients_of_the_latest_version() {
    let with = |values: Value| object(json!({"size": {"enum": values}}), json!({"additionalProperties": false}));
    let workspace = committed(&[("m-value.jsonschema", &with(json!(["S"])))]);
    workspace.write("m-value.jsonschema", with(json!(["S", "M"])));

    workspace.expect(CHECK, 0, "warning[LatestClients]").await;
}

#[tokio::test]
async fn correction_of_a_rejected_scale_leads_with_the_line_for_that_commit() {
    let price = |scale: u8| {
        optional("price", json!({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale}))
    };
    let workspace = changed(&[price(2)], &[price(4)]);
    workspace.commit();
    workspace.write(ORDERS, changes::avro(&[price(2), text("note")]));

    workspace.expect(CHECK, 1, "help: commit ").await;
}

#[tokio::test]
async fn idl_without_a_record_says_where_it_is_checked() {
    let workspace = committed(&[("status.avdl", "protocol Shop { enum Status { NEW } }")]);

    let output =
        workspace.expect("check status.avdl", 2, "it declares no record, so it is checked where it is imported").await;

    assert!(!output.contains("found no"), "{output}");
}

#[tokio::test]
async fn syntax_error_in_protobuf_says_whose_parser_it_is() {
    let workspace = committed(&[("m-value.proto", &changes::proto(2, r#"optional string a = 1 [default = "a"] x;"#))]);

    workspace.expect("check m-value.proto", 1, "the registry's parser expected ;").await;
}
