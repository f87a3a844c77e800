//! A Schema is compared with its subject's earlier versions, wherever they are in the base.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::tools;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, resource};

#[tokio::test]
async fn resource_moved_into_the_checked_path_is_compared_with_its_predecessor() {
    let other = resource("b", GOOD);
    let it = committed(&[("old/all.yaml", &format!("{}---\n{other}", resource("a", GOOD)))]);
    it.write("old/all.yaml", other);
    it.write("new/a.yaml", manifest("renamed", "subject: a", &avro(BROKEN)));
    it.expect(&format!("{CHECK} new"), 1, "TYPE_MISMATCH").await;
}

#[tokio::test]
async fn the_same_subject_in_another_environment_is_only_a_warning() {
    let it = committed(&[("staging/a.yaml", &resource("a", GOOD))]);
    it.write("production/a.yaml", resource("a", BROKEN));
    it.git("add --all");
    it.expect(&format!("{CHECK} production"), 0, "warning[SubjectShared]").await;
}

#[rstest]
#[case::retained("", 1, "the version in commit")]
#[case::deleted_from_the_registry("deletionPolicy: HardDelete", 0, "1 new")]
#[tokio::test]
async fn a_subject_that_is_added_again_is_found_in_history(
    #[case] policy: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let it =
        committed(&[("elsewhere/a.yaml", &manifest("a", policy, &avro(GOOD))), ("m/b.yaml", &resource("b", GOOD))]);
    it.remove("elsewhere/a.yaml");
    it.commit();
    it.commit();
    it.write("m/a.yaml", resource("a", BROKEN));
    it.expect(&format!("{CHECK} m"), code, part).await;
}

#[tokio::test]
async fn change_must_pass_both_versions_if_the_base_declares_a_subject_twice() {
    let it = committed(&[("x.yaml", &resource("a", "id:int")), ("y.yaml", &resource("a", "id:long"))]);
    it.git("rm --quiet x.yaml y.yaml");
    it.write("z.yaml", resource("a", "id:int n:int=0"));
    it.expect(CHECK, 1, "the version in y.yaml of HEAD").await;
    it.write("z.yaml", resource("a", "id:long n:int=0"));
    it.expect(CHECK, 0, "1 changed").await;
}

#[tokio::test]
async fn a_base_with_an_ambiguous_reference_is_still_compared() {
    let money = |fields| record("Money", fields);
    let it = committed(&[
        ("order.avsc", &avro("id:string total:Money")),
        ("a.avsc", &money("n:int")),
        ("b.avsc", &money("n:long")),
    ]);
    it.remove("b.avsc");
    it.write("order.avsc", avro("id:long total:Money"));
    it.expect(CHECK, 1, "order.avsc:2:16: error[TYPE_MISMATCH]").await;
}

#[rstest]
#[case::other_directory("s/x/Order.avsc", "Order")]
#[case::other_name("s/Purchase.avsc", "Order")]
#[case::other_name_and_record("s/Purchase.avsc", "Purchase")]
#[tokio::test]
async fn a_plain_file_that_moves_is_compared_with_its_predecessor(#[case] path: &str, #[case] name: &str) {
    let text = |name, id| record(name, &format!("{id} sku:string buyer:string placed:long note:string"));
    let it = committed(&[("registrar.yaml", "include: [s]"), ("s/Order.avsc", &text("Order", GOOD))]);
    it.remove("s/Order.avsc");
    it.write(path, text("Order", GOOD));
    it.expect(CHECK, 1, "error[SubjectChanged]: the subject of this file changes from \"Order.avsc\"").await;
    it.write(path, text(name, BROKEN));
    it.expect(CHECK, 1, "not BACKWARD compatible").await;
}

#[tokio::test]
async fn an_unrelated_file_that_replaces_another_is_new() {
    let it = committed(&[("Order.avsc", &avro(GOOD))]);
    it.remove("Order.avsc");
    it.write("Refund.avsc", record("Refund", BROKEN));
    it.expect(CHECK, 0, "1 new, 1 removed").await;
}

#[tokio::test]
async fn only_changes_since_the_merge_base_are_checked_against_the_tip_of_the_base() {
    let it = committed(&[("a.yaml", &resource("a", "id:int")), ("b.yaml", &resource("b", "id:int"))]);
    it.git("branch topic");
    it.write("a.yaml", resource("a", "id:long"));
    it.write("b.yaml", manifest("b", "compatibility: FULL", &avro("id:int")));
    it.write("c.yaml", resource("c", GOOD));
    it.commit();
    it.git("tag tip");
    it.git("checkout --quiet topic");
    it.expect("check --against-git tip", 0, "3 resources: 3 unchanged; 0 warnings").await;
    it.write("a.yaml", resource("a", "id:int n:int=0"));
    it.write("b.yaml", resource("b", "id:long"));
    let output = it.expect("check --against-git tip", 1, "a.yaml: Schema a: not BACKWARD compatible").await;
    assert!(output.contains("b.yaml: Schema b: not FULL compatible"), "{output}");
}

#[rstest]
#[case::empty_file("", 2, "--allow-empty-base")]
#[case::error_message("Error: no such directory\n", 2, "--allow-empty-base")]
#[case::first_schema("apiVersion: apps/v1\nkind: Deployment\n", 0, "1 new")]
#[tokio::test]
async fn empty_base_is_an_error_without_allow_empty_base(#[case] base: &str, #[case] code: i32, #[case] part: &str) {
    let it = committed(&[("m/a.yaml", &resource("a", GOOD)), ("base.yaml", base)]);
    it.expect("check m --against base.yaml", code, part).await;
    it.expect("check m --against base.yaml --allow-empty-base", 0, "1 new").await;
}

#[tokio::test]
async fn check_passes_before_the_first_commit_and_for_the_first_schema() {
    let it = Workspace::new();
    it.write("a.yaml", resource("a", GOOD));
    it.expect(CHECK, 0, "1 new").await;
    let it = committed(&[("README.md", "Uses schemaregistrar.dev Schemas.")]);
    it.write("a.yaml", resource("a", GOOD));
    it.expect(CHECK, 0, "1 new").await;
}

#[tokio::test]
async fn uncommitted_rendered_file_gets_no_verdict_against_git() {
    let it = committed(&[("chart/templates/a.yaml", &resource("{{ .Release.Name }}", GOOD))]);
    it.write("out/all.yaml", resource("a", BROKEN));
    it.expect(&format!("{CHECK} out"), 2, "render the base too and use --against").await;
    it.expect(&format!("{CHECK} out --allow-empty-base"), 0, "1 new").await;
    it.git("add out");
    it.expect(&format!("{CHECK} out"), 0, "1 new").await;
}

#[tokio::test]
async fn a_base_directory_may_be_a_copy_of_the_repository_or_of_the_include_directory() {
    let (it, base) = (
        committed(&[("registrar.yaml", "include: [s]"), ("s/x/a.avsc", &avro(BROKEN))]),
        committed(&[("s/x/a.avsc", &avro(GOOD))]),
    );
    for (path, copy) in [(".", ""), ("s", ""), (".", "s"), ("s", "s")] {
        it.expect(
            &format!("check {path} --against {}", base.0.join(copy).display()),
            1,
            "Schema x/a.avsc: not BACKWARD",
        )
        .await;
    }
}

#[tokio::test]
async fn history_says_when_it_has_not_compared_every_version() {
    let it = committed(&[("a.avsc", &avro(GOOD))]);
    for fields in [BROKEN, "id:long n:int=0"] {
        it.write("a.avsc", avro(fields));
        it.commit();
    }
    it.expect("history a.avsc --last 2", 0, "FULL_TRANSITIVE      unknown: only the last 2 of 3 versions").await;
    it.expect("history a.avsc --html page.html", 0, "FULL_TRANSITIVE      violated").await;
    let dated = regex::Regex::new(r"<small>commit \w{8} \d{4}-\d\d-\d\d change").unwrap();
    let page = it.read("page.html");
    assert!(page.contains(">Reader<") && page.contains(">Writer<") && dated.find_iter(&page).count() == 3, "{page}");
}

#[rstest]
#[case::previous_commit_of_a_shallow_checkout(false)]
#[case::first_push_of_a_branch(true)]
#[tokio::test]
async fn github_action_fetches_the_base_of_a_push(#[case] is_new_branch: bool) {
    let (origin, it) = (committed(&[("a.yaml", &resource("a", GOOD))]), Workspace::new());
    origin.git("branch --move --force trunk");
    origin.git("checkout --quiet -b topic");
    origin.write("a.yaml", resource("a", BROKEN));
    origin.commit();
    it.git(&format!("remote add origin file://{}", origin.0.path().display()));
    it.git("fetch --quiet --depth=1 origin topic");
    it.git("checkout --quiet FETCH_HEAD");

    let action: Value = serde_saphyr::from_str(include_str!("../../../../action.yml")).unwrap();
    let base = if is_new_branch { "0".repeat(40) } else { origin.read(".git/refs/heads/trunk").trim().to_owned() };
    let directory = std::path::Path::new(env!("CARGO_BIN_EXE_schema-registrar")).parent().unwrap();
    let mut shell = tools::outside_ci("bash");
    shell.current_dir(it.0.path()).env("PATH", format!("{}:{}", directory.display(), std::env::var("PATH").unwrap()));
    shell.envs([("PATHS", "."), ("BASE", &base), ("REGISTRY", ""), ("FAIL_ON", "error"), ("DEFAULT_BRANCH", "trunk")]);
    shell.args(["-eo", "pipefail", "-c", action["runs"]["steps"][4]["run"].as_str().unwrap()]);
    let ran = tools::run("bash", shell, "").await;
    assert!(ran.code == 1 && ran.stdout.contains("TYPE_MISMATCH"), "{}{}", ran.stdout, ran.stderr);
}

#[tokio::test]
async fn edits_of_one_file_on_both_branches_are_merged_first() {
    let it = committed(&[("a.avsc", &avro("a:int b:int c:int d:int e:int"))]);
    it.git("branch topic");
    it.write("a.avsc", avro("a:long b:int c:int d:int e:int"));
    it.commit();
    it.git("tag tip");
    it.git("checkout --quiet topic");
    it.write("a.avsc", avro("a:int b:int c:int d:int e:long"));
    it.expect("check --against-git tip", 0, "1 changed").await;
    it.write("a.avsc", avro("a:int b:int c:int d:int e:string"));
    it.expect("check --against-git tip", 1, "a.avsc:6:").await;
}

#[tokio::test]
async fn a_rendered_file_is_compared_with_its_source_in_another_namespace() {
    let it = committed(&[("base/a.yaml", &resource("a", GOOD))]);
    it.write("out.yaml", resource("a, namespace: shop", BROKEN));
    it.expect(&format!("{CHECK} out.yaml"), 1, "TYPE_MISMATCH").await;
}

#[tokio::test]
async fn the_base_may_be_standard_input() {
    let it = committed(&[("a.yaml", &resource("a", BROKEN))]);
    for (base, code) in [(&*resource("a", GOOD), 1), ("kind: Deployment", 0), ("", 2)] {
        assert_eq!(it.pipe("check --against -", base).await.code, code, "{base}");
    }
}

#[tokio::test]
async fn renamed_environments_keep_their_own_versions() {
    let it = committed(&[("staging/a.yaml", &resource("a", BROKEN)), ("prod/a.yaml", &resource("a", GOOD))]);
    it.git("mv staging stage");
    it.git("mv prod production");
    it.expect(&format!("{CHECK} production"), 0, "1 unchanged").await;
    it.write("production/a.yaml", resource("a", BROKEN));
    it.expect(&format!("{CHECK} production"), 1, "prod/a.yaml of HEAD").await;
}

#[tokio::test]
async fn different_event_with_mostly_the_same_fields_counts_as_new() {
    let event = |name, own| record(name, &format!("{own} trace:string source:string time:long tenant:string"));
    let it = committed(&[("created-value.avsc", &event("Created", "total:long"))]);
    it.remove("created-value.avsc");
    it.write("viewed-value.avsc", event("Viewed", "page:string"));
    it.expect(CHECK, 0, "1 new, 1 removed").await;
}
