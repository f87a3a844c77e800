//! `failOn` in registrar.yaml is the default of `check --fail-on`.

use rstest::rstest;
use test_support::harness::workspace::Workspace;

use crate::cli::repository::{CHECK, avro, committed};

/// Each folder is a project whose change gets the warning RenameWithoutAlias.
fn renamed_field(projects: &[(&str, &str)]) -> Workspace {
    let workspace = Workspace::new();
    for fields in ["id:int note:int=0", "id:int remark:int=0"] {
        workspace.commit();
        for (folder, fail_on) in projects {
            workspace.write(&format!("{folder}/registrar.yaml"), format!("include: [.]\nfailOn: {fail_on}\n"));
            workspace.write(&format!("{folder}/{folder}-value.avsc"), avro(fields));
        }
    }
    workspace
}

#[rstest]
#[case::code("[RenameWithoutAlias]", "", 1, "warning[RenameWithoutAlias]")]
#[case::all("[advice]", "", 1, "warning[RenameWithoutAlias]")]
#[case::other_code("[StaleOutput]", "", 0, "warning[RenameWithoutAlias]")]
#[case::empty_flag("[RenameWithoutAlias]", " --fail-on=", 1, "")]
#[case::flag_replaces_it("[RenameWithoutAlias]", " --fail-on error", 0, "")]
#[case::typing_error("[StaleOutptu]", "", 2, r#"registrar.yaml:2:10: failOn has "StaleOutptu"; expected error, advice, or the code of a warning; did you mean StaleOutput?"#)]
#[tokio::test]
async fn key_selects_the_warnings_that_fail(
    #[case] fail_on: &str,
    #[case] flag: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    renamed_field(&[("a", fail_on)]).expect(&format!("{CHECK}{flag}"), code, part).await;
}

#[tokio::test]
async fn key_holds_only_for_the_files_of_its_project() {
    let workspace = renamed_field(&[("a", "[]"), ("b", "[RenameWithoutAlias]")]);
    workspace.expect(CHECK, 1, "").await;
    workspace.git("checkout --quiet -- b");
    workspace.expect(CHECK, 0, "warning[RenameWithoutAlias]").await;
}

#[tokio::test]
async fn key_holds_for_generated_files_outside_its_directory() {
    let project = "include: [.]\noutput: ../deploy\nfailOn: [StaleOutput]\n";
    let workspace = committed(&[("schemas/registrar.yaml", project), ("schemas/a-value.avsc", &avro("id:int"))]);
    workspace.expect("generate schemas", 0, "").await;
    workspace.commit();

    workspace.write("schemas/a-value.avsc", avro("id:long"));

    workspace.expect(CHECK, 1, "warning[StaleOutput]").await;
}

#[tokio::test]
async fn key_makes_check_compute_the_codes_about_tables() {
    let project = "include: [.]\nfailOn: [ColumnWidened]\n";
    let workspace = committed(&[("registrar.yaml", project), ("a-value.avsc", &avro("id:int"))]);
    workspace.write("a-value.avsc", avro("id:long"));
    workspace.expect(CHECK, 1, "ColumnWidened").await;
}
