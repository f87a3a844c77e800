//! A finding is printed once, in the edited file, and with a remedy that works.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{CHECK, avro, committed};

const FULL: &str = "include: [.]\ncompatibility: FULL\navroTypes: Inline\n";
const INT: &str = "id:int";
const ORDER_IDL: &str = "protocol O {\n  import idl \"money.avdl\";\n  record Order { Money total; }\n}\n";

#[tokio::test]
async fn field_that_is_removed_from_a_shared_type_is_located_there() {
    let workspace = committed(&[
        ("registrar.yaml", FULL),
        ("orders-value.avsc", &avro("total:Money")),
        ("Money.avsc", &record("Money", "a:int b:int")),
    ]);
    workspace.write("Money.avsc", record("Money", "a:int"));
    workspace.expect(CHECK, 1, "Money.avsc:1:1: error[READER_FIELD_MISSING_DEFAULT_VALUE]").await;
}

#[tokio::test]
async fn edit_of_an_imported_idl_file_is_located_there() {
    let money = |field: &str| format!("protocol M {{\n  record Money {{\n    int a;{field}\n  }}\n}}\n");
    let workspace =
        committed(&[("registrar.yaml", FULL), ("orders-value.avdl", ORDER_IDL), ("money.avdl", &money(" int b;"))]);
    workspace.write("money.avdl", money("\n    string b;"));
    workspace.expect(CHECK, 1, "money.avdl:4:12: error").await;
}

#[rstest]
#[case::word_for_word("A, B", 0, "1 valid")]
#[case::with_other_symbols("A", 1, "duplicate schema name")]
#[tokio::test]
async fn idl_file_may_repeat_an_imported_type(#[case] symbols: &str, #[case] code: i32, #[case] part: &str) {
    let order = ORDER_IDL.replace("  record", &format!("  enum Money {{ {symbols} }}\n  record"));
    let money = "protocol M { enum Money { A, B } }";
    let workspace = committed(&[("registrar.yaml", FULL), ("orders-value.avdl", &order), ("money.avdl", money)]);
    workspace.expect("check", code, part).await;
}

#[rstest]
#[case::avro("a-value.avsc", avro("a:int=0"), avro(r#"a:string="x""#), "its type has no value 0")]
#[case::same_type("a-value.avsc", avro("a:int=0"), avro("a:long=1"), "keep the default 0")]
#[tokio::test]
async fn old_default_is_advised_only_if_it_fits(
    #[case] file: &str,
    #[case] old: String,
    #[case] new: String,
    #[case] remedy: &str,
) {
    let workspace = committed(&[(file, &old)]);
    workspace.write(file, new);
    workspace.expect(&format!("{CHECK} --level NONE"), 0, remedy).await;
}

#[tokio::test]
async fn large_file_is_told_how_to_shrink() {
    let text = avro("id:int").replace('\n', &" ".repeat(200_000));
    committed(&[("a-value.avsc", &text)]).expect("check", 1, "and may have 524288; remove its indentation").await;
}

#[tokio::test]
async fn revert_has_one_warning() {
    let workspace = Workspace::new();
    let policy = "policies: [{name: p, subjects: ['*'], enforcement: Block, fieldNames: snake_case}]";
    workspace.write("registrar.yaml", format!("include: [.]\nreadyWhen: Registered\n{policy}"));
    for fields in [INT, "id:long", INT] {
        workspace.commit();
        workspace.write("a-value.avsc", avro(fields));
    }

    let output = workspace.expect(CHECK, 0, "a policy may have rejected").await;

    assert_eq!(output.matches("[EarlierVersion]").count(), 1, "{output}");
}

#[tokio::test]
async fn move_to_a_shared_registry_passes_in_the_two_commits_that_its_warning_names() {
    let project = "include: [s]\noutput: manifests\nfailOn: [advice]\nrules: [{files: s/a.avsc, subject: a-value}]\n";
    let moved = format!("{project}registryRef: {{kind: ClusterSchemaRegistry, name: main}}\n");
    let workspace = committed(&[("s/a.avsc", &avro(INT))]);
    let check_with = async |project: &str, part: &str| {
        workspace.write("registrar.yaml", project);
        workspace.expect("generate", 0, "").await;
        workspace.expect(CHECK, 0, part).await
    };
    check_with(project, "").await;
    workspace.commit();

    let output = check_with(&moved, "which the API server refuses unless").await;
    assert!(output.contains("take two commits, each after generate: first list its file under exclude"), "{output}");

    check_with(&format!("{project}exclude: [a.avsc]\n"), "1 removed; 0 warnings").await;
    workspace.expect("generate --check", 0, "up to date: 0").await;
    workspace.commit();
    check_with(&moved, "1 new; 0 warnings").await;
}

#[tokio::test]
async fn excluded_draft_does_not_let_generate_remove_every_manifest() {
    let project = "include: [s]\nexclude: [drafts/*]\noutput: manifests";
    let files = [("registrar.yaml", project), ("s/a-value.avsc", &avro(INT)), ("s/drafts/b.avsc", &avro(INT))];
    let workspace = committed(&files);
    workspace.expect("generate", 0, "up to date: 1").await;
    workspace.remove("s/a-value.avsc");
    workspace.expect("generate", 2, "found no").await;
}

#[tokio::test]
async fn import_without_a_file_does_not_hide_a_break_if_no_type_is_used() {
    let project = "include: [.]\nrules: [{files: a-value.proto, references: [{name: rules.proto, subject: rules}]}]";
    let text = |fields| format!("syntax = \"proto3\";\nimport \"rules.proto\";\nmessage A {{ {fields} }}\n");
    let workspace =
        committed(&[("registrar.yaml", project), ("a-value.proto", &text("string a = 1 [(rules.min) = 1];"))]);
    workspace.write("a-value.proto", text("int32 a = 1;"));

    let output = workspace.expect(CHECK, 1, "not BACKWARD compatible").await;

    // The fingerprints of an override would need the import.
    assert!(!output.contains("fingerprint:"), "{output}");
}

#[tokio::test]
async fn import_without_a_file_matters_if_the_base_used_a_type() {
    let project = "include: [.]\nrules: [{files: a-value.proto, references: [{name: rules.proto, subject: rules}]}]";
    let text = |kind| format!("syntax = \"proto3\";\nimport \"rules.proto\";\nmessage A {{ {kind} a = 1; }}\n");
    let workspace = committed(&[("registrar.yaml", project), ("a-value.proto", &text("rules.Range"))]);
    workspace.write("a-value.proto", text("int32"));
    workspace.expect(CHECK, 2, "only the registry has the text").await;
}

fn proto(fields: &str) -> String {
    format!("syntax = \"proto3\";\nmessage Order {{ {fields} }}\n")
}

#[tokio::test]
async fn advice_that_fails_the_check_prints_the_line_that_accepts_only_it() {
    const PROJECT: &str = "include: [.]\nfailOn: [NumberReused]\n";
    let workspace = committed(&[("registrar.yaml", PROJECT), ("o.proto", &proto("int32 a = 1; int32 b = 2;"))]);
    workspace.write("o.proto", proto("int32 c = 1; int32 b = 2;"));
    let output = workspace.expect(CHECK, 1, "1 error, ").await;
    let line = output.split("intended, add ").nth(1).and_then(|rest| rest.split(" to the list").next()).expect(&output);

    workspace.write("registrar.yaml", format!("{PROJECT}acknowledge: [{line}]"));

    workspace.expect(CHECK, 0, "1 changed").await;
    workspace.write("o.proto", proto("int32 c = 1; int32 d = 2;"));
    workspace.expect(CHECK, 1, "NumberReused").await;
}

#[tokio::test]
async fn edit_of_a_json_name_is_only_counted() {
    let workspace = committed(&[("o.proto", &proto("int32 a_b = 1;"))]);
    workspace.write("o.proto", proto("int32 a_b = 1 [json_name = \"x\"];"));
    assert!(workspace.expect(CHECK, 0, "0 warnings").await.contains("1 Renamed"));
}

#[tokio::test]
async fn avro_data_file_is_no_skipped_schema() {
    let workspace = committed(&[("orders-value.avsc", &avro(INT))]);
    let header = format!("avro.schema{}", avro(INT).repeat(200));
    workspace.write("sample.avro", [b"Obj\x01\x04\xff", header.as_bytes(), b"\0"].concat());
    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn generate_is_not_advised_while_it_would_fail() {
    let workspace = committed(&[("registrar.yaml", "include: [s]\noutput: m"), ("s/orders-value.avsc", &avro(INT))]);
    workspace.expect("generate", 0, "").await;
    workspace.commit();
    workspace.write("s/orders-value.avsc", avro("id:Unknown"));
    assert!(!workspace.expect(CHECK, 1, "InvalidSchema").await.contains("StaleOutput"));
}

#[tokio::test]
async fn moved_idl_file_is_told_the_rule_for_its_record() {
    let idl = "protocol M { record A { int x; } record B { int y; } }";
    let project = |path: &str| format!("include: [.]\nrules: [{{files: {path:?}, subject: a-value}}]");
    let workspace = committed(&[("registrar.yaml", &project("a/M.avdl#A")), ("a/M.avdl", idl)]);
    workspace.git("mv a b");
    workspace.expect(CHECK, 1, "files: \"b/M.avdl#A\"").await;

    workspace.write("registrar.yaml", project("b/M.avdl#A"));

    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn moved_file_with_a_break_is_told_how_to_start_a_new_subject() {
    let workspace = committed(&[("registrar.yaml", "include: [.]"), ("a/Order.avsc", &avro(INT))]);
    workspace.git("mv a b");
    workspace.write("b/Order.avsc", avro("id:string"));
    workspace.expect(CHECK, 1, "keep that file in this change").await;

    workspace.write("a/Order.avsc", avro(INT));

    workspace.expect(CHECK, 0, "1 new").await;
    workspace.commit();
    workspace.git("rm -r a");
    workspace.expect(CHECK, 0, "1 removed").await;
}

#[tokio::test]
async fn renamed_schema_with_an_edit_is_told_to_take_two_commits() {
    let named = |name: &str, fields: &str| manifest(name, "subject: orders-value", &avro(fields));
    let it = committed(&[("orders.yaml", &named("orders", "id:string"))]);

    it.write("orders.yaml", named("shop-orders", "id:string note:int=0"));
    it.expect(CHECK, 0, "rename it in one commit, and edit its text in a second one").await;

    it.write("orders.yaml", named("shop-orders", "id:string"));
    it.expect(CHECK, 0, "0 warnings").await;
    it.commit();
    it.write("orders.yaml", named("shop-orders", "id:string note:int=0"));
    it.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn schema_that_plain_kubectl_cannot_apply_gets_a_warning() {
    let it = committed(&[("orders.yaml", &manifest("orders", "", &avro("id:string")))]);
    let fields: Vec<_> = (0..4_600).map(|number| format!("field_{number}:int=0")).collect();

    it.write("orders.yaml", manifest("orders", "", &avro(&format!("id:string {}", fields.join(" ")))));

    it.expect(CHECK, 0, "use kubectl apply --server-side").await;
}

#[tokio::test]
async fn lenient_is_not_offered_against_a_blocking_policy() {
    let open = |properties: &str| format!(r#"{{"type": "object", "properties": {{{properties}}}}}"#);
    let policy = "policies: [{name: p, enforcement: Block, minimumLevel: BACKWARD}]";
    let it = committed(&[("registrar.yaml", policy), ("orders-value.json", &open(""))]);

    it.write("orders-value.json", open(r#""note": {"type": "string"}"#));

    let output = it.expect(CHECK, 1, "rejected by policy").await;
    assert!(!output.contains("LENIENT"), "{output}");
}

#[tokio::test]
async fn text_of_a_schema_is_no_command_in_a_log() {
    let text = |kind: &str| {
        format!(
            r###"{{"type": "record", "name": "A", "fields": [{{"name": "a", "doc": "##[error]x", "type": "{kind}"}}]}}"###
        )
    };
    let it = committed(&[("a-value.avsc", &text("string"))]);

    it.write("a-value.avsc", text("long"));

    assert!(!it.expect(CHECK, 1, "# #[error]").await.contains("##["));
}
