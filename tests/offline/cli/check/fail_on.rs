//! `check` fails on what it knows to be wrong. `failOn` in registrar.yaml and `--fail-on` add to that.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{CHECK, avro, committed};

/// Each folder is a project whose change gets the warning DefaultChanged.
fn changed_default(projects: &[(&str, &str)]) -> Workspace {
    let workspace = Workspace::new();
    for fields in ["id:int note:int=0", "id:int note:int=1"] {
        workspace.commit();
        for (folder, fail_on) in projects {
            workspace.write(&format!("{folder}/registrar.yaml"), format!("include: [.]\nfailOn: {fail_on}\n"));
            workspace.write(&format!("{folder}/{folder}-value.avsc"), avro(fields));
        }
    }
    workspace
}

#[rstest]
#[case::code("[DefaultChanged]", "", 1, "error[DefaultChanged]")]
#[case::empty_flag("[DefaultChanged]", " --fail-on=", 1, "")]
#[case::flag_adds_to_it("[DefaultChanged]", " --fail-on FileSkipped", 1, "")]
#[case::typing_error("[StaleOutptu]", "", 2, r#"registrar.yaml:2:10: failOn has "StaleOutptu"; expected error, advice, or the code of a warning; did you mean StaleOutput?"#)]
#[tokio::test]
async fn key_selects_the_warnings_that_fail(
    #[case] fail_on: &str,
    #[case] flag: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    changed_default(&[("a", fail_on)]).expect(&format!("{CHECK}{flag}"), code, part).await;
}

#[tokio::test]
async fn key_holds_only_for_the_files_of_its_project() {
    let workspace = changed_default(&[("a", "[]"), ("b", "[DefaultChanged]")]);
    workspace.expect(CHECK, 1, "").await;
    workspace.git("checkout --quiet -- b");
    workspace.expect(CHECK, 0, "warning[DefaultChanged]").await;
}

#[tokio::test]
async fn key_holds_for_generated_files_outside_its_directory() {
    let project = "include: [.]\noutput: ../deploy\nfailOn: [StaleOutput]\n";
    let workspace = committed(&[("schemas/registrar.yaml", project), ("schemas/a-value.avsc", &avro("id:int"))]);
    workspace.expect("generate schemas", 0, "").await;
    workspace.commit();

    workspace.write("schemas/a-value.avsc", avro("id:long"));

    workspace.expect(CHECK, 1, "error[StaleOutput]").await;
}

#[tokio::test]
async fn key_makes_check_compute_the_codes_about_tables() {
    let project = "include: [.]\nfailOn: [ColumnWidened]\n";
    let workspace = committed(&[("registrar.yaml", project), ("a-value.avsc", &avro("id:int"))]);
    workspace.write("a-value.avsc", avro("id:long"));
    workspace.expect(CHECK, 1, "ColumnWidened").await;
}

fn acknowledge_as_printed(workspace: &Workspace, output: &str) {
    let (_, rest) = output.split_once("add {").expect("a line");
    let (entry, _) = rest.split_once('}').expect("its end");
    workspace.write("registrar.yaml", format!("acknowledge: [{{{entry}}}]\n"));
}

#[tokio::test]
async fn stale_manifest_fails_its_own_change_and_no_later_one() {
    let project = "include: [schemas]\noutput: deploy\n";
    let workspace = committed(&[("registrar.yaml", project), ("schemas/a-value.avsc", &avro("id:int"))]);
    workspace.expect("generate", 0, "").await;
    workspace.commit();

    workspace.write("schemas/a-value.avsc", avro("id:long"));

    workspace.expect(CHECK, 1, "error[StaleOutput]").await;
    workspace.commit();
    workspace.expect(CHECK, 0, "").await;
    workspace.expect("check", 1, "error[StaleOutput]").await;
}

#[tokio::test]
async fn break_in_a_values_file_fails_until_that_break_is_acknowledged() {
    let values = |fields| format!("schemas:\n  orders: |\n    {}\n", avro(fields).replace('\n', ""));
    let workspace = committed(&[("a-value.avsc", &avro("id:int")), ("values.yaml", &values("id:int"))]);

    workspace.write("values.yaml", values("id:string"));

    acknowledge_as_printed(&workspace, &workspace.expect(CHECK, 1, "it is not BACKWARD compatible").await);
    workspace.expect(CHECK, 0, "warning[FileSkipped]").await;
    workspace.write("values.yaml", values("id:int a:int"));
    workspace.expect(CHECK, 1, "it is not BACKWARD compatible").await;
}

#[rstest]
#[case::every_schema("{kind: Schema}", 1)]
#[case::this_schema("{kind: Schema, name: orders}", 1)]
#[case::another_schema("{kind: Schema, name: users}", 0)]
#[tokio::test]
async fn break_at_the_level_of_an_overlay_fails_without_rendering(#[case] target: &str, #[case] code: i32) {
    let patch = "'[{op: add, path: /spec/compatibility, value: FULL}]'";
    let workspace = committed(&[
        ("base/kustomization.yaml", "resources: [orders.yaml]"),
        ("base/orders.yaml", &manifest("orders", "", &avro("id:int a:int"))),
        (
            "prod/kustomization.yaml",
            &format!("resources: [../base]\npatches:\n  - target: {target}\n    patch: {patch}\n"),
        ),
    ]);

    workspace.write("base/orders.yaml", manifest("orders", "", &avro("id:int")));

    workspace.expect(CHECK, code, if code == 1 { "this level FULL rejects the change" } else { "" }).await;
}

#[rstest]
#[case::file_for_this_schema("{path: add.yaml, target: {kind: Schema, name: 'ord.*'}}", 1)]
#[case::file_for_another_schema("{path: add.yaml, target: {kind: Schema, name: users}}", 0)]
#[case::selector("{path: add.yaml, target: {kind: Schema, labelSelector: a=b}}", 0)]
#[case::subject_config("{path: merge.yaml}", 1)]
#[tokio::test]
async fn patch_file_counts_for_its_target(#[case] patch: &str, #[case] code: i32) {
    let config = |spec| {
        format!(
            "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {{name: own}}\nspec: {{{spec}}}\n"
        )
    };
    let workspace = committed(&[
        ("base/kustomization.yaml", "resources: [orders.yaml, own.yaml]"),
        ("base/orders.yaml", &manifest("orders", "", &avro("id:int a:int"))),
        ("base/own.yaml", &config("subject: orders, compatibility: BACKWARD")),
        ("prod/kustomization.yaml", &format!("resources: [../base]\npatches: [{patch}]\n")),
        ("prod/add.yaml", "[{op: add, path: /spec/compatibility, value: FULL}]"),
        ("prod/merge.yaml", &config("compatibility: FULL")),
    ]);

    workspace.write("base/orders.yaml", manifest("orders", "", &avro("id:int")));

    workspace.expect(CHECK, code, if code == 1 { "this level FULL rejects the change" } else { "" }).await;
}

#[tokio::test]
async fn revert_is_no_break_at_an_overlay_or_in_a_values_file() {
    let patch = "'[{op: add, path: /spec/compatibility, value: BACKWARD_TRANSITIVE}]'";
    let workspace = committed(&[
        ("base/kustomization.yaml", "resources: [orders.yaml]"),
        (
            "prod/kustomization.yaml",
            &format!("resources: [../base]\npatches: [{{target: {{kind: Schema}}, patch: {patch}}}]\n"),
        ),
    ]);
    for fields in ["id:int", "id:long"] {
        workspace.write("base/orders.yaml", manifest("orders", "", &avro(fields)));
        workspace.write("values.yaml", format!("users: |\n  {}\n", record("User", fields).replace('\n', "")));
        workspace.commit();
    }

    workspace.git("revert --no-commit HEAD");

    workspace.expect(CHECK, 0, "this is a revert").await;
}

#[rstest]
#[case("compatibility: FORWARD", "it is FORWARD compatible")]
#[case("compatibility: NONE", "its level may be NONE")]
#[case("compatibility: FULL", "added without a default")]
#[case("acks: NONE", "added without a default")]
#[tokio::test]
async fn text_in_a_values_file_fails_and_is_judged_at_each_level_there(#[case] line: &str, #[case] verdict: &str) {
    let values = |fields| format!("{line}\norders: |\n  {}\n", avro(fields).replace('\n', ""));
    let workspace = committed(&[("a-value.avsc", &avro("id:int")), ("values.yaml", &values("id:int"))]);

    workspace.write("values.yaml", values("id:int a:int"));

    assert!(workspace.expect(CHECK, 1, verdict).await.contains("error[FileSkipped]"));
}

#[tokio::test]
async fn rename_of_a_schema_with_a_deletion_policy_fails_until_retain_is_deployed() {
    let schema =
        |name, policy| manifest(name, &format!("subject: orders\n  deletionPolicy: {policy}"), &avro("id:int"));
    let workspace = committed(&[("orders.yaml", &schema("old", "HardDelete"))]);

    workspace.write("orders.yaml", schema("new", "Retain"));
    workspace.expect(CHECK, 1, "error[SubjectDeleted]").await;

    workspace.write("orders.yaml", schema("old", "Retain"));
    workspace.expect(CHECK, 0, "").await;
    workspace.commit();
    // The rename, and its revert.
    for name in ["new", "old"] {
        workspace.write("orders.yaml", schema(name, "Retain"));
        workspace.expect(CHECK, 0, "0 warnings").await;
        workspace.commit();
    }
}
