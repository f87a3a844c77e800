//! In a repository with one file for each version, a new file is compared with the one before it.

use serde_json::json;
use test_support::harness::workspace::record;

use super::{assert_rows, file, project, results, row};

#[test]
#[rustfmt::skip]
fn warning_depends_on_the_format_and_the_settings() {
    let add = |name, settings: &str, file_name: &str, [old, new]: [String; 2], expected| {
        let base = [project(settings), file(&format!("v1/{file_name}"), &old)];
        row(name, &base, &[&base[..], &[file(&format!("v2/{file_name}"), &new)]].concat(), expected)
    };
    let int_to = |kind: &str| [record("Order", "id:int"), record("Order", &format!("id:{kind}"))];
    let json = |kind: &str| json!({"type": "object", "properties": {"id": {"type": kind}}, "additionalProperties": false}).to_string();
    let protobuf = |kind: &str| format!("message A {{ optional {kind} a = 1; }}");
    let rows = [
        add("JSON Schema", "", "a.json", ["integer", "string"].map(json), "v2/a.json Create warning[BreaksLowerVersion] warning[NotFindable]"),
        add("other Avro name", "", "a.avsc", [record("v1.A", "id:int"), record("v2.A", "id:string")], "v2/a.avsc Create warning[NotFindable]"),
        add("level is NONE", "compatibility: NONE", "a.avsc", int_to("string"), "v2/a.avsc Create warning[NotFindable]"),
        add("level is FORWARD", "compatibility: FORWARD", "a.avsc", int_to("long"), "v2/a.avsc Create warning[BreaksLowerVersion] warning[NotFindable]"),
        add("acknowledged", "acknowledge: [{subject: '*', code: BreaksLowerVersion, reason: r}]", "a.avsc", int_to("string"), "v2/a.avsc Create warning[NotFindable]"),
        add("Protobuf", "", "a.proto", ["int32", "string"].map(protobuf), "v2/a.proto Create warning[NotFindable]"),
    ];
    assert_rows(&rows, results);
}
