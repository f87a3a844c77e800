//! Avro IDL, YAML, files without an extension, buf and kustomize; and where errors point.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, generate_by_path, json_schema};

#[tokio::test]
async fn avro_idl_is_compiled_with_its_imports_at_each_revision() {
    let order = "@namespace(\"shop\")\nprotocol P {\n  import idl \"types/money.avdl\";\n  record Order {\n    string id;\n    Money total;\n  }\n}";
    let money = |kind| format!("@namespace(\"shop\") protocol M {{ record Money {{ {kind} units; }} }}");
    let it = committed(&[("order.avdl", order), ("types/money.avdl", &money("long"))]);
    let generated = it.expect(generate_by_path(&it), 0, "subject: shop.Order").await;
    assert_eq!(generated.matches("kind: Schema").count(), 1);
    it.write("types/money.avdl", money("string"));
    it.expect(CHECK, 1, "types/money.avdl:1:55: error[TYPE_MISMATCH]").await;
}

#[rstest]
#[case::main_schema("a.avdl", "schema Order;\nrecord Line { int n; }\nrecord Order { Line line; }", "subject: a.avdl")]
#[case::named_after_a_subject(
    "a-value.avdl",
    "protocol P { record Line { int n; } record Order { Line line; } }",
    "subject: a-value"
)]
#[tokio::test]
async fn idl_file_with_a_main_schema_or_a_subject_name_generates_one_schema(
    #[case] name: &str,
    #[case] text: &str,
    #[case] subject: &str,
) {
    let it = committed(&[(name, text)]);
    let generated = it.expect(generate_by_path(&it), 0, subject).await;
    assert!(generated.matches("kind: Schema").count() == 1 && generated.contains("\"Order\""), "{generated}");
}

#[tokio::test]
async fn violation_in_a_yaml_json_schema_points_to_the_yaml_line() {
    let text = |kind| format!("type: object\nproperties:\n  note: {{type: string}}\n  id:\n    type: {kind}\n");
    let it = committed(&[("a-value.yaml", &text("string"))]);
    it.write("a-value.yaml", text("integer"));
    it.expect(CHECK, 1, "a-value.yaml:5:5: error[TYPE_CHANGED]").await;
}

#[tokio::test]
async fn a_yaml_source_beside_its_json_is_checked_but_not_generated() {
    let it = committed(&[("a-value.yaml", &json_schema("string")), ("a-value.json", &json_schema("string"))]);
    assert_eq!(it.expect(generate_by_path(&it), 0, "").await.matches("kind: Schema").count(), 1);
    it.write("a-value.yaml", json_schema("integer"));
    it.expect(CHECK, 1, "a-value.yaml: Schema a-value: not BACKWARD").await;
}

#[tokio::test]
async fn a_file_without_an_extension_is_read_if_it_is_named_or_has_a_rule() {
    let it = committed(&[("s/1-0-0", &json_schema("string")), ("s/LICENSE", "Apache")]);
    it.write("s/1-0-0", json_schema("integer"));
    it.expect(&format!("{CHECK} s/1-0-0"), 1, "TYPE_CHANGED").await;
    it.write("registrar.yaml", "include: [s]\nrules: [{files: '?-?-?', schemaType: JSON}]");
    it.expect(CHECK, 1, "TYPE_CHANGED").await;
}

#[rstest]
#[case::workspace("buf.work.yaml", "version: v1\ndirectories: [api, shared]")]
#[case::modules("buf.yaml", "version: v2\nmodules: [{path: api}, {path: shared}]")]
#[tokio::test]
async fn imports_are_relative_to_buf_modules(#[case] name: &str, #[case] config: &str) {
    let money = |kind| format!("syntax = \"proto3\"; message Money {{ {kind} units = 1; }}");
    let order = "syntax = \"proto3\"; import \"types/money.proto\"; message Order { Money total = 1; }";
    let it = committed(&[(name, config), ("api/order.proto", order), ("shared/types/money.proto", &money("int64"))]);
    it.expect(generate_by_path(&it), 0, "name: types/money.proto").await;
    it.write("shared/types/money.proto", money("string"));
    it.expect(CHECK, 1, "2 rejected").await;
}

#[tokio::test]
async fn a_config_map_generator_gives_each_schema_its_own_file() {
    let it = committed(&[]);
    for team in ["a", "b"] {
        let from = "schemaFrom: {configMapKeyRef: {name: schemas, key: value}}";
        it.write(&format!("{team}/s.yaml"), manifest(team, from, "").replace("  schema: |\n", ""));
        it.write(
            &format!("{team}/kustomization.yaml"),
            "configMapGenerator: [{name: schemas, files: [value=avro/order.avsc]}]",
        );
        it.write(&format!("{team}/avro/order.avsc"), avro(GOOD));
    }
    it.commit();
    it.write("b/avro/order.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "2 resources: 1 unchanged, 1 rejected").await;
    it.expect(&format!("{CHECK} b/s.yaml"), 1, "b/avro/order.avsc:2:16: error[TYPE_MISMATCH]").await;
    it.write("b/kustomization.yaml", "configMapGenerator: [");
    it.expect(&format!("{CHECK} b"), 2, "b/kustomization.yaml: invalid YAML").await;
}

#[tokio::test]
async fn generate_names_every_invalid_file_with_its_line_and_column() {
    let files = [
        (
            "a.proto",
            "syntax = \"proto3\";\nimport \"b/c.proto\";\nmessage A { C c = 1; }",
            "a.proto:2:8: import \"b/c.proto\" was not found",
        ),
        ("b.proto", "syntax = \"proto3\";\nmessage B {\n  string = 1;\n}", "b.proto:3:"),
        ("c.avsc", &avro("id:string n:Missing"), "c.avsc:3:3: in field \"n\", unknown type"),
        ("d.avsc", "{\"type\": \"record\",\n \"name\" \"D\"}", "d.avsc:2:9:"),
        ("e.json", "{\"type\": \"object\", \"properties\": {\n\"a\": {\"type\": \"strng\"}}}", "e.json:2:"),
        ("f.avdl", "protocol P {\n  record F { strng a; }\n}", "f.avdl:2:14: invalid Avro IDL"),
        ("g.avdl", "protocol P {\n  import idl \"h.avdl\";\n}", "g.avdl:2:14: import \"h.avdl\" was not found"),
    ];
    let output = committed(&files.map(|it| (it.0, it.1))).expect("generate .", 2, "").await;
    assert!(files.iter().all(|it| output.contains(it.2)) && output.lines().count() == files.len(), "{output}");
}

#[tokio::test]
async fn yaml_schemas_have_the_booleans_of_yaml_1_2() {
    let it = committed(&[("a.yaml", "$schema: http://json-schema.org/draft-07/schema#\nenum: [SE, NO, true]\n")]);
    assert!(it.expect(generate_by_path(&it), 0, "\"NO\",").await.contains(" true\n"));
}

#[tokio::test]
async fn record_added_to_an_idl_file_does_not_take_over_its_subject() {
    let it = committed(&[("a-value.avdl", "protocol P { record Order { int n; } }")]);
    it.write("a-value.avdl", "protocol P { record Order { int n; } record Extra { int n; } }");
    let output = it.expect(CHECK, 0, "1 new, 1 unchanged; 1 warning").await;
    assert!(output.contains("warning[ApplyWouldRefuse]"), "{output}");
}
