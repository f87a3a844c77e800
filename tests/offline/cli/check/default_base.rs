//! Without a flag, `check` compares with the place where the work began.

use rstest::rstest;
use test_support::harness::tools;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{avro, committed};

const ORDERS: &str = "orders-value.avsc";
const BREAK: &str = "not BACKWARD";

fn commit_orders(workspace: &Workspace, fields: &str) {
    workspace.write(ORDERS, avro(fields));
    workspace.commit();
}

/// `variables` are assignments, separated by spaces.
async fn expect_in_job(workspace: &Workspace, variables: &str, code: i32, part: &str) {
    let mut command = workspace.command("check");
    command.envs(variables.split_whitespace().filter_map(|assignment| assignment.split_once('=')));
    let ran = tools::run("schema-registrar", command, "").await;
    let output = ran.stdout + &ran.stderr;
    assert!(ran.code == code && output.contains(part), "{}: {output}", ran.code);
}

/// The server's default branch `trunk` has an int, and its branch `draft` has made it a string, one commit ago.
fn server() -> Workspace {
    let server = committed(&[(ORDERS, &avro("id:int"))]);
    server.git("branch --move --force trunk");
    server.git("checkout --quiet -b draft");
    commit_orders(&server, "id:string");
    server.commit();
    server.git("checkout --quiet trunk");
    server
}

fn clone_of(server: &Workspace, flags: &str) -> Workspace {
    let clone = Workspace::new();
    std::fs::remove_dir_all(clone.0.join(".git")).unwrap();
    clone.git(&format!("clone --quiet {flags} file://{} .", server.0.path().display()));
    clone
}

/// `master` has an int, and the checked-out branch has made it a string.
#[rstest]
#[case::pull_request("GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=master", 1, BREAK)]
#[case::default_branch("CIRCLE_PR_NUMBER=7", 1, BREAK)]
#[case::target_is_missing("BITBUCKET_PR_ID=7 BITBUCKET_PR_DESTINATION_BRANCH=next", 2, "git fetch origin")]
#[case::without_git("BITBUCKET_PR_ID=7 PATH=/nowhere", 2, "check that git is installed")]
#[case::terminal("", 1, "compared with master")]
#[case::terminal_without_git("PATH=/nowhere", 0, "1 valid")]
#[tokio::test]
async fn commit_hides_no_break_without_a_remote(#[case] variables: &str, #[case] code: i32, #[case] part: &str) {
    let workspace = committed(&[(ORDERS, &avro("id:int"))]);
    workspace.git("checkout --quiet -b draft");
    commit_orders(&workspace, "id:string");

    expect_in_job(&workspace, variables, code, part).await;
}

#[rstest]
#[case::terminal("", "--branch=draft")]
#[case::push("CI=true", "--branch=draft")]
#[case::push_in_a_shallow_clone("JENKINS_URL=url", "--branch=draft --depth=1")]
#[case::merge_queue_on_circle("CIRCLE_BRANCH=gh-readonly-queue/trunk/pr-1-abc", "--branch=draft --depth=1")]
#[tokio::test]
async fn branch_is_compared_with_the_remotes_default_branch(#[case] variables: &str, #[case] flags: &str) {
    expect_in_job(&clone_of(&server(), flags), variables, 1, BREAK).await;
}

#[tokio::test]
async fn job_of_the_default_branch_compares_with_the_parent() {
    let server = server();
    server.git("merge --quiet --no-ff --no-edit draft");
    let clone = clone_of(&server, "--depth=1");

    expect_in_job(&clone, "", 0, "1 valid").await;
    expect_in_job(&clone, "CI=true", 1, "the parent of HEAD").await;
}

#[tokio::test]
async fn job_that_cannot_get_its_base_stops() {
    let clone = clone_of(&server(), "--branch=draft --depth=1");
    clone.git("remote set-url origin /dev/null");

    expect_in_job(&clone, "CI=true", 2, "--against-git").await;
}

/// The branch `release` has gained the field `a` as an int, and the pull request adds it as a string.
#[rstest]
#[case::github("GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=release")]
#[case::travis("TRAVIS_PULL_REQUEST=7 TRAVIS_BRANCH=release")]
#[case::merge_queue_on_buildkite("BUILDKITE_BRANCH=gh-readonly-queue/release/pr-7-abc")]
#[tokio::test]
async fn reused_checkout_fetches_the_target_branch(#[case] variables: &str) {
    let server = committed(&[(ORDERS, &avro("id:int"))]);
    server.git("branch release");
    let clone = clone_of(&server, "--branch=release");
    server.git("checkout --quiet release");
    commit_orders(&server, "id:int a:int=0");
    server.git("checkout --quiet -b draft");
    commit_orders(&server, "id:int a:string=\"\"");
    server.git("checkout --quiet master");
    clone.git("fetch --quiet origin draft");
    clone.git("checkout --quiet FETCH_HEAD");

    clone.git("config remote.origin.uploadpack false");
    expect_in_job(&clone, variables, 0, "which may be outdated").await;
    clone.git("config --unset remote.origin.uploadpack");
    expect_in_job(&clone, variables, 1, BREAK).await;
}

#[tokio::test]
async fn pull_request_that_was_not_checked_out_does_not_pass() {
    let variables = "GITHUB_EVENT_NAME=pull_request_target GITHUB_BASE_REF=trunk";
    let clone = clone_of(&server(), "--branch=trunk");
    clone.write("job.log", "");
    clone.git("add job.log");

    expect_in_job(&clone, variables, 2, "lacks that change").await;
}

#[tokio::test]
async fn uncommitted_edit_is_compared_with_head_and_hides_no_invalid_file() {
    let workspace = committed(&[(ORDERS, &avro("id:int"))]);
    workspace.write(ORDERS, avro("id:string"));
    workspace.expect("check", 1, BREAK).await;

    workspace.write("users-value.avsc", avro("id:strng"));
    workspace.commit();
    workspace.write(ORDERS, avro("id:string a:int=0"));
    workspace.expect("check", 1, "strng").await;
}

#[tokio::test]
async fn uncommitted_edit_outside_the_paths_counts_if_it_breaks_them() {
    let workspace = committed(&[
        ("registrar.yaml", "include: [schemas]"),
        ("schemas/orders/orders-value.avsc", &avro("total:Money")),
        ("schemas/types/Money.avsc", &record("Money", "cents:int")),
    ]);
    workspace.write("notes.txt", "");
    workspace.expect("check schemas/orders", 0, "1 valid").await;
    workspace.write("schemas/types/Money.avsc", record("Money", "cents:string"));
    workspace.expect("check schemas/orders", 1, BREAK).await;
}

#[tokio::test]
async fn changed_schema_text_without_a_verdict_fails_until_it_is_excluded() {
    let jsonnet = |kind: &str| {
        format!(
            "{{apiVersion: 'schemaregistrar.dev/v1alpha1', kind: 'Schema', metadata: {{name: 'a'}}, spec: {{schema: \
             std.manifestJson({{type: 'record', name: 'A', fields: [{{name: 'id', type: '{kind}'}}]}})}}}}"
        )
    };
    let workspace = committed(&[(ORDERS, &avro("id:int")), ("a.jsonnet", &jsonnet("long"))]);
    workspace.write("a.jsonnet", jsonnet("string"));

    workspace.expect("check", 1, "FileSkipped").await;

    workspace.write("registrar.yaml", "exclude: [a.jsonnet]");
    workspace.expect("check", 0, "").await;
}

#[tokio::test]
async fn path_outside_the_repository_does_not_end_the_comparison() {
    let (clone, outside) = (clone_of(&server(), "--branch=draft"), tempfile::tempdir().unwrap());
    std::fs::write(outside.path().join("users-value.avsc"), record("User", "id:int")).unwrap();

    clone.expect(&format!("check . {}", outside.path().display()), 2, BREAK).await;
}

#[tokio::test]
async fn repository_that_git_refuses_does_not_pass_at_a_terminal() {
    let variables = "GIT_TEST_ASSUME_DIFFERENT_OWNER=1 GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL=/dev/null";
    expect_in_job(&clone_of(&server(), "--branch=draft"), variables, 2, "safe.directory").await;
}

#[tokio::test]
async fn second_commit_of_a_push_does_not_hide_a_break() {
    let server = server();
    let previous = server.read(".git/refs/heads/trunk");
    server.git("merge --quiet --ff-only draft");

    expect_in_job(&clone_of(&server, "--depth=1"), &format!("CI=true CI_COMMIT_BEFORE_SHA={previous}"), 1, BREAK).await;
}

#[rstest]
#[tokio::test]
async fn clone_without_the_default_branch_does_not_pass(#[values("--depth=1", "--single-branch")] flag: &str) {
    expect_in_job(&clone_of(&server(), &format!("--branch=draft {flag}")), "", 2, "with all branches").await;
}
