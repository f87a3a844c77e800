//! `registrar.yaml`: nested projects, generated files, overrides and acknowledgements.

use test_support::harness::workspace::record;

use crate::cli::repository::{BROKEN, CHECK, GOOD, VERBOSE, avro, committed, resource};

const PROJECT: &str = "include: [s]\noutput: out\n";

#[tokio::test]
async fn each_file_has_the_level_of_its_nearest_project() {
    let old = avro("id:int");
    let it = committed(&[
        ("registrar.yaml", "include: [.]\ncompatibility: BACKWARD"),
        ("a-value.avsc", &old),
        ("strict/registrar.yaml", "include: [s]\ncompatibility: FULL"),
        ("strict/s/b-value.avsc", &old),
        ("strict/c.yaml", &resource("c", "id:int")),
    ]);
    it.write("a-value.avsc", avro("id:long"));
    it.write("strict/s/b-value.avsc", avro("id:long"));
    it.write("strict/c.yaml", resource("c", "id:long"));
    assert_eq!(it.expect(CHECK, 1, "1 changed, 2 rejected").await.matches("not FULL compatible").count(), 2);
}

#[tokio::test]
async fn two_projects_may_have_the_same_subject() {
    let it = committed(&[
        ("a/registrar.yaml", PROJECT),
        ("a/s/x.avsc", &avro(GOOD)),
        ("b/registrar.yaml", PROJECT),
        ("b/s/x.avsc", &avro(BROKEN)),
    ]);
    it.expect(CHECK, 0, "2 unchanged").await;
    it.write("b/s/x.avsc", avro(GOOD));
    it.expect(CHECK, 1, "b/s/x.avsc:2:16: error").await;
}

#[tokio::test]
async fn a_changed_file_outside_include_is_a_warning() {
    let it = committed(&[("registrar.yaml", PROJECT), ("s/a.avsc", &avro(GOOD)), ("more/b-value.avsc", &avro(GOOD))]);
    it.expect(&format!("{CHECK} --fail-on advice --verbose"), 0, "1 skipped").await;
    it.write("more/b-value.avsc", avro(BROKEN));
    it.expect(CHECK, 0, "more/b-value.avsc:1:1: warning[FileSkipped]").await;
    it.expect(&format!("{CHECK} --fail-on FileSkipped"), 1, "1 error, ").await;
    it.write("registrar.yaml", "include: [s, more]");
    it.expect(CHECK, 1, "more/b-value.avsc:2:16: error[TYPE_MISMATCH]").await;
    it.write("more/b-value.avsc", avro(GOOD));
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "1 new, 1 unchanged").await;
}

#[tokio::test]
async fn a_generated_file_is_checked_when_it_differs_from_its_source() {
    let it = committed(&[("registrar.yaml", PROJECT), ("s/a-value.avsc", &avro(GOOD))]);
    it.expect("generate", 0, "").await;
    it.commit();
    it.write("s/a-value.avsc", avro("id:string n:int=0"));
    it.write("s/b-value.avsc", record("B", GOOD));
    assert_eq!(it.expect(CHECK, 1, "2 resources: 1 new, 1 changed").await.matches("error[StaleOutput]").count(), 2);
    it.expect("generate", 0, "").await;
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "").await;
    it.write("out/a-value.yaml", it.read("out/a-value.yaml").replace("string", "long"));
    it.expect(&format!("{CHECK} s"), 1, "out/a-value.yaml: Schema a-value: not BACKWARD compatible").await;
}

#[tokio::test]
async fn replacing_a_manifest_with_a_schema_file_keeps_the_comparison_with_the_base() {
    let it = committed(&[("a.yaml", &resource("a-value", GOOD))]);
    it.remove("a.yaml");
    it.write("registrar.yaml", PROJECT);
    it.write("s/a-value.avsc", avro(GOOD));
    it.expect(CHECK, 0, "1 resource: 1 unchanged").await;
    it.write("s/a-value.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "TYPE_MISMATCH").await;
}

#[tokio::test]
async fn project_file_entry_that_matches_nothing_is_a_warning() {
    let workspace = committed(&[("registrar.yaml", PROJECT), ("s/a.avsc", &avro(GOOD))]);
    workspace.write("registrar.yaml", format!("{PROJECT}rules: [{{files: 'b*', compatibility: FULL}}]"));
    workspace.expect(CHECK, 0, "registrar.yaml:3:18: warning[UnusedRule]: the rule for \"b*\"").await;
}

#[tokio::test]
async fn project_file_may_quote_a_boolean() {
    let project = "include: [s]\nresetRemovedSettings: 'true'";
    let workspace = committed(&[("registrar.yaml", project), ("s/a.avsc", &avro(GOOD))]);

    workspace.expect(CHECK, 0, "1 unchanged").await;
}

#[tokio::test]
async fn level_flag_that_the_project_file_overrides_gets_a_note() {
    let it = committed(&[("registrar.yaml", "include: [s]\ncompatibility: FULL"), ("s/a.avsc", &avro(GOOD))]);
    it.expect(
        &format!("{CHECK} --level NONE"),
        0,
        "registrar.yaml sets FULL for its plain files; --level NONE applies only",
    )
    .await;
}

#[tokio::test]
async fn printed_overrides_permit_one_break_and_are_copied_into_generated_resources() {
    let project = format!("{PROJECT}avroTypes: References\n");
    let it = committed(&[
        ("registrar.yaml", &project),
        ("s/money.avsc", &record("Money", GOOD)),
        ("s/order.avsc", &avro("total:Money")),
    ]);
    it.write("s/money.avsc", record("Money", BROKEN));
    let output = it.expect(VERBOSE, 1, "2 rejected").await;
    let lines: String = output.lines().filter(|it| it.contains("- {subject:")).flat_map(|it| [it, "\n"]).collect();
    it.write("registrar.yaml", format!("{project}overrides:\n{lines}"));
    it.expect(CHECK, 2, "needs a reason").await;
    it.write("registrar.yaml", it.read("registrar.yaml").replace("WHY THIS IS SAFE", "nobody reads it yet"));
    assert_eq!(it.expect(CHECK, 0, "2 changed").await.matches("permitted by the override").count(), 2);
    it.expect("generate", 0, "").await;
    assert!(it.read("out/order.avsc.yaml").contains("reason: nobody reads it yet"));
    it.write("s/money.avsc", record("Money", "id:boolean"));
    it.expect(VERBOSE, 1, "replace this subject's entry").await;
}

#[tokio::test]
async fn acknowledgement_silences_advice_and_is_copied_into_the_generated_resource() {
    let it = committed(&[("registrar.yaml", PROJECT), ("s/a-value.avsc", &avro(r#"id:string="""#))]);
    it.write("s/a-value.avsc", avro(r#"ID:string="""#));
    it.expect(&format!("{CHECK} --fail-on advice"), 1, "RenameWithoutAlias").await;
    it.write(
        "registrar.yaml",
        format!(
            "{PROJECT}acknowledge: [{{subject: 'a-*', code: RenameWithoutAlias, path: Order.id, reason: never filled}}]"
        ),
    );
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "0 warnings").await;
    it.expect("generate", 0, "").await;
    assert!(it.read("out/a-value.yaml").contains("reason: never filled"));
}

#[tokio::test]
async fn regenerated_output_is_compared_with_the_stale_output_that_was_deployed() {
    let it = committed(&[("registrar.yaml", PROJECT), ("s/a-value.avsc", &avro("id:string x:string"))]);
    it.expect("generate", 0, "").await;
    it.write("s/a-value.avsc", avro(GOOD));
    it.commit();
    it.write("s/a-value.avsc", avro("id:string x:int=0"));
    it.expect("generate", 0, "").await;
    it.expect(CHECK, 1, "field \"x\" changed from string to int").await;
}

#[tokio::test]
async fn moved_source_file_is_reported_before_the_output_is_regenerated() {
    let it = committed(&[("registrar.yaml", PROJECT), ("s/a/Order.avsc", &avro(GOOD))]);
    it.expect("generate", 0, "").await;
    it.commit();
    it.git("mv s/a s/b");
    it.write("s/b/Order.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "error[SubjectChanged]").await;
}

#[tokio::test]
async fn a_file_with_a_generated_resource_stays_a_source() {
    let forced = format!("{PROJECT}rules: [{{files: '*.json', schemaType: JSON}}]");
    let it = committed(&[
        ("registrar.yaml", &forced),
        ("s/a.avsc", &avro(GOOD)),
        ("s/odd.json", r#"{"maxLength": 5, "a": 1}"#),
    ]);
    it.write("s/built/b-value.avsc", record("B", GOOD));
    it.expect("generate", 0, "up to date: 3").await;
    it.write("registrar.yaml", PROJECT);
    it.write(".gitignore", "built");
    it.write("s/built/copy.avsc", avro(GOOD));
    it.commit();
    it.expect("generate --check", 0, "up to date: 3").await;
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "3 unchanged").await;
    it.write("s/built/b-value.avsc", record("B", BROKEN));
    it.write("s/odd.json", r#"{"maxLength": 4, "a": 1}"#);
    it.expect(CHECK, 1, "2 rejected").await;
}

#[tokio::test]
async fn output_for_the_files_of_a_nested_project_is_not_stale() {
    let it =
        committed(&[("registrar.yaml", PROJECT), ("s/n/registrar.yaml", "include: [.]"), ("s/n/a.avsc", &avro(GOOD))]);
    it.expect("generate", 0, "up to date: 1").await;
    it.commit();
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "0 warnings").await;
}

#[tokio::test]
async fn stale_output_hint_includes_dir_if_the_project_file_has_no_output() {
    let it = committed(&[("registrar.yaml", "include: [s]"), ("s/a.avsc", &avro(GOOD))]);
    it.expect("generate --dir deploy", 0, "").await;
    it.write("s/a.avsc", avro("id:string n:int=0"));
    it.expect("check", 1, "run schema-registrar generate --dir deploy").await;
    it.expect("generate --dir deploy", 0, "").await;
    it.expect("check --fail-on advice", 0, "0 warnings").await;
}
