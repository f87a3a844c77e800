//! The default output has what the author of a change should read. The other formats and flags keep everything.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, resource};

fn protobuf(body: &str) -> String {
    format!("syntax = \"proto3\";\n{body}\n")
}

/// `z/common.proto`, and three files that import it.
fn with_importers() -> Workspace {
    let workspace = committed(&[("z/common.proto", &protobuf("message Money { int32 a = 1; int32 b = 2; }"))]);
    for name in ["A", "B", "C"] {
        let body = format!("import \"z/common.proto\"; message {name} {{ Money money = 1; }}");
        workspace.write(&format!("{name}-value.proto"), protobuf(&body));
    }
    workspace.commit();
    workspace
}

#[tokio::test]
async fn accepted_change_takes_one_line_and_its_importers_share_another() {
    let workspace = with_importers();
    workspace.write("z/common.proto", protobuf("message Money { int32 a = 1; int32 b = 2; int32 c = 3; }"));

    let output = workspace.expect(&format!("{CHECK} --level BACKWARD"), 0, "").await;

    let expected = [
        "z/common.proto: BACKWARD compatible",
        "3 Schemas change with their references (A-value, B-value, C-value): BACKWARD compatible",
        "4 changed schema texts: 4 compared. 4 resources: 4 changed; 0 warnings.",
    ];
    assert_eq!(output.lines().collect::<Vec<_>>(), expected);
    workspace.expect(&format!("{CHECK} --verbose"), 0, "+ field \"Money.c\"").await;
}

#[rstest]
#[case::violation("message Money { string a = 1; int32 b = 2; }")]
#[case::syntax_error("message Money { int32 a = 1")]
#[tokio::test]
async fn error_in_a_shared_file_is_printed_once(#[case] body: &str) {
    let workspace = with_importers();
    workspace.write("z/common.proto", protobuf(body));

    let output = workspace.expect(CHECK, 1, "this affects 4 Schemas; the others are A-value, B-value, C-value").await;

    let errors: Vec<_> = output.lines().filter(|line| line.contains("error[")).collect();
    assert!(errors.len() == 1 && errors[0].starts_with("  z/common.proto:"), "{output}");
}

#[rstest]
#[case::terminal("", "warning[EnumGrew]")]
#[case::annotations(" -o github", "::warning file=")]
#[case::markdown(" -o markdown", "**warning**")]
#[tokio::test]
async fn warning_on_a_shared_type_is_printed_and_counted_once(#[case] format: &str, #[case] marker: &str) {
    let status = |symbols: &str| format!(r#"{{"type": "enum", "name": "Status", "symbols": [{symbols}]}}"#);
    let workspace = committed(&[
        ("a-value.avsc", &record("A", "status:Status")),
        ("b-value.avsc", &record("B", "status:Status")),
        ("status.avsc", &status(r#""NEW""#)),
    ]);
    workspace.write("status.avsc", status(r#""NEW", "PAID""#));

    let output = workspace.expect(&format!("{CHECK}{format}"), 0, "; 1 warning.").await;

    let warnings: Vec<_> = output.lines().filter(|line| line.contains(marker)).collect();
    assert!(warnings.len() == 1 && warnings[0].contains("status.avsc"), "{output}");
    assert!(output.contains("this affects 2 Schemas") && !output.contains("[LatestClients]"), "{output}");
}

#[tokio::test]
async fn same_error_in_two_edited_files_is_printed_for_each() {
    let workspace = committed(&[("a.avsc", &avro(GOOD)), ("b.avsc", &avro(GOOD))]);
    workspace.write("a.avsc", avro(BROKEN));
    workspace.write("b.avsc", avro(BROKEN));
    assert_eq!(workspace.expect(CHECK, 1, "").await.matches("error[TYPE_MISMATCH]").count(), 2);
}

#[tokio::test]
async fn break_through_a_reference_that_passes_is_not_hidden_by_another() {
    let rules = "include: [.]\nrules: [{files: address.avsc, compatibility: NONE}]";
    let workspace = committed(&[
        ("registrar.yaml", rules),
        ("money.avsc", &record("Money", "a:int")),
        ("address.avsc", &record("Address", "zip:int")),
        ("orders-value.avsc", &avro("total:Money to:Address")),
    ]);
    workspace.write("money.avsc", record("Money", "a:int b:int"));
    workspace.write("address.avsc", record("Address", "zip:boolean"));
    workspace.expect(CHECK, 1, "error[TYPE_MISMATCH]").await;
}

#[tokio::test]
async fn same_warning_names_each_edited_file() {
    let write_all = |workspace: &Workspace, fields: &str| {
        for name in ["a", "b", "c", "d", "e"] {
            workspace.write(&format!("{name}.proto"), protobuf(&format!("package {name}; message A {{ {fields} }}")));
        }
    };
    let workspace = Workspace::new();
    write_all(&workspace, "int32 a = 1;");
    workspace.commit();
    write_all(&workspace, "");
    workspace.expect(CHECK, 0, "the others are b.proto, c.proto, d.proto, e.proto").await;
}

#[tokio::test]
async fn errors_stand_right_above_the_summary() {
    let level = |level: &str| manifest("z", &format!("compatibility: {level}"), &avro(GOOD));
    let workspace = committed(&[("a.yaml", &resource("a", GOOD)), ("z.yaml", &level("FULL"))]);
    workspace.write("a.yaml", resource("a", BROKEN));
    workspace.write("m.yaml", resource("m", GOOD));
    workspace.write("z.yaml", level("NONE"));

    let output = workspace.expect(CHECK, 1, "").await;

    let order = ["m.yaml: Schema m: new", "warning[LevelLoosened]", "error[", "example: ", "override: {fingerprint"];
    assert!(order.map(|part| output.find(part).expect(part)).is_sorted(), "{output}");
    assert!(!output.contains("what changed"), "{output}");
}

#[tokio::test]
async fn markdown_folds_the_override_and_the_changes() {
    let workspace = committed(&[("a.yaml", &resource("a", GOOD))]);
    workspace.write("a.yaml", resource("a", BROKEN));

    let output = workspace.expect(&format!("{CHECK} -o markdown"), 1, "").await;

    let parts: Vec<_> = output.split("<details>").collect();
    assert!(
        parts[0].contains("**error**") && parts[1].contains("override: {") && parts[2].contains("~ field"),
        "{output}"
    );
}

const FORCED: &str = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\nmetadata: {name: old, annotations: \
    {kustomize.toolkit.fluxcd.io/force: enabled}}\nspec: {deletionPolicy: SoftDelete, schema: '\"int\"'}\n";

#[rstest]
#[case::invalid("old-value.proto", "syntax = \"proto3\"; message A { Unknown a = 1; }", "AlreadyInvalid")]
#[case::forced("old.yaml", FORCED, "ForcedDeletion")]
#[case::unused_rule("registrar.yaml", "include: [.]\nrules: [{files: gone.avsc, subject: gone}]", "UnusedRule")]
#[tokio::test]
async fn warning_in_an_untouched_file_is_only_counted(#[case] file: &str, #[case] text: &str, #[case] code: &str) {
    let workspace = committed(&[(file, text), ("a-value.avsc", &avro(GOOD))]);
    workspace.write("a-value.avsc", avro("id:string n:int=0"));

    let output = workspace.expect(CHECK, 0, &format!("from before this change: 1 {code}")).await;

    assert!(output.lines().count() == 4 && output.contains("; 0 warnings"), "{output}");
    assert!(workspace.report(CHECK).await.to_string().contains(&format!(r#""code":"{code}""#)));
    workspace.expect(&format!("{CHECK} --verbose"), 0, &format!("warning[{code}]")).await;
    workspace.expect(&format!("{CHECK} --fail-on {code}"), 1, &format!("error[{code}]")).await;
}

#[tokio::test]
async fn outdated_generated_file_fails_only_when_its_source_changes() {
    let project = "include: [schemas]\noutput: manifests";
    let workspace = committed(&[("registrar.yaml", project), ("schemas/a-value.avsc", &avro(GOOD))]);
    workspace.expect("generate", 0, "").await;
    workspace.write("schemas/a-value.avsc", avro("id:string n:int=0"));
    workspace.commit();
    workspace.expect(CHECK, 0, "from before this change: 1 StaleOutput").await;

    workspace.write("schemas/a-value.avsc", avro("id:string n:int=0 m:int=0"));

    workspace.expect(CHECK, 1, "error[StaleOutput]").await;
}

#[rstest]
#[case::apply_would_refuse_the_base_too("old.avsc", "from before this change: 1 ApplyWouldRefuse")]
#[case::first_such_file("old-value.avsc", "warning[ApplyWouldRefuse]")]
#[tokio::test]
async fn refusal_of_apply_warns_only_where_apply_can_be_in_use(#[case] old: &str, #[case] part: &str) {
    let workspace = committed(&[(old, &avro(GOOD))]);
    workspace.write("new.avsc", record("New", GOOD));
    workspace.expect(CHECK, 0, part).await;
}

#[rstest]
#[case::nothing_declared("", "", true)]
#[case::declared("compatibility: BACKWARD", "", false)]
#[case::flag("", " --level BACKWARD", false)]
#[tokio::test]
async fn assumed_level_is_named(#[case] field: &str, #[case] flag: &str, #[case] is_assumed: bool) {
    let workspace = committed(&[("a.yaml", &manifest("a", field, &avro(GOOD)))]);
    workspace.write("a.yaml", manifest("a", field, &avro(BROKEN)));
    let output = workspace.expect(&format!("{CHECK}{flag}"), 1, "not BACKWARD compatible").await;
    assert_eq!(output.contains("BACKWARD is assumed"), is_assumed, "{output}");
}

#[tokio::test]
async fn rejection_has_no_debug_text_and_no_long_hash() {
    let workspace = committed(&[("a.avsc", &avro(GOOD))]);
    workspace.git("checkout --quiet --detach");
    workspace.write("a.avsc", avro(BROKEN));
    let hash = workspace.read(".git/HEAD").trim().to_owned();

    let output = workspace.expect(&format!("check --against-git {hash}"), 1, &format!("commit {hash:.8} ")).await;

    assert!(!output.contains(&hash) && output.contains("fails to decode with this schema\n"), "{output}");
}

#[tokio::test]
async fn renamed_protobuf_field_gets_each_fact_once() {
    let workspace = committed(&[("a.proto", &protobuf("message A { string name = 1; }"))]);
    workspace.write("a.proto", protobuf("message A { string title = 1; }"));
    let output = workspace.expect(CHECK, 0, r#"changed from "name" to "title""#).await;
    assert!(output.matches("unless").count() == 1 && !output.contains("unrelated"), "{output}");
}

#[tokio::test]
async fn doc_within_a_type_is_no_change_of_the_type() {
    let text = |of: &str| format!(r#"{{"type": "record", "name": "A", "fields": [{{"name": "f", "type": {of}}}]}}"#);
    let workspace = committed(&[("a.avsc", &text(r#"{"type": "array", "items": "int"}"#))]);
    workspace.write("a.avsc", text(r#"{"type": "array", "items": "int", "doc": "a"}"#));
    workspace.expect(&format!("{CHECK} --verbose"), 0, "~ field \"f\": doc (none)").await;
}

#[rstest]
#[case::many_values("- a\n".repeat(250_001), "limit of 250000 keys and values")]
#[case::deep("- ".repeat(100), "limit of 64 levels of nesting")]
#[tokio::test]
async fn limit_of_the_yaml_parser_is_named(#[case] list: String, #[case] part: &str) {
    let workspace = Workspace::new();
    workspace.write("a.yaml", format!("{}extra:\n{list}", resource("a", GOOD)));
    workspace.expect("check", 2, part).await;
}
