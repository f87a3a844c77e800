//! The Action and the GitLab job take the right base, in a repository as their service's checkout leaves it.

use rstest::rstest;
use test_support::harness::Output;
use test_support::harness::workspace::{Workspace, consumer, manifest, record};

use super::cases::script_in;
use crate::fixture::shell::bash;

fn commit_schema(server: &Workspace, name: &str, fields: &str) {
    server.write(&format!("schemas/{name}.yaml"), manifest(name, "", &record("A", fields)));
    server.commit();
}

/// After the tag `start`, main breaks subject `theirs` on purpose. The branch `topic` breaks `ours`, and then gets an
/// unrelated commit. `merge` is the merge commit of its pull request.
fn server() -> Workspace {
    let server = Workspace::new();
    server.git("checkout --quiet -B main");
    commit_schema(&server, "ours", "id:int");
    commit_schema(&server, "theirs", "id:int");
    server.git("tag start");
    commit_schema(&server, "theirs", "id:string");
    server.git("checkout --quiet -b topic start");
    commit_schema(&server, "ours", "id:string");
    server.commit();
    server.git("checkout --quiet -b merge main");
    server.git("merge --quiet --no-edit topic");
    server
}

/// Fetches one commit of a branch, as actions/checkout does, and runs the Action with the variables of an event.
async fn run_action(server: &Workspace, branch: &str, event: &str) -> Output {
    let script = format!(
        r#"git remote add origin "file://$SERVER"
        git fetch --quiet --no-tags --depth=1 origin {branch}
        git checkout --quiet FETCH_HEAD
        hash_of() {{ git -C "$SERVER" rev-parse "$1"; }}
        export GITHUB_WORKSPACE=$PWD GITHUB_SERVER_URL=file://${{SERVER%/*}} GITHUB_REPOSITORY=${{SERVER##*/}}
        export PATHS=. FAIL_ON=error DEFAULT_BRANCH=main GITHUB_REF=refs/heads/{branch} GITHUB_EVENT_NAME={event}
        {}"#,
        script_in("action.yml", "/runs/steps/4/run")
    );
    let base = script_in("action.yml", "/inputs/base/default");
    let server = server.0.path().to_string_lossy();
    bash(
        &Workspace::new(),
        &script,
        &[("SERVER", &server), ("GITHUB_ACTION_PATH", test_support::ROOT), ("BASE", &base)],
    )
    .await
}

fn assert_rejects_only(ran: &Output, subject: &str) {
    let errors: Vec<_> = ran.stdout.lines().filter(|line| line.starts_with("::error")).collect();
    assert!(ran.code == 1 && errors.len() == 1 && errors[0].contains(subject), "{}", ran.stdout);
}

#[rstest]
#[case::pull_request("merge", "pull_request TARGET_BRANCH=main PULL_REQUEST_HEAD=$(hash_of topic)", "ours")]
#[case::head_of_a_pull_request("topic", "pull_request TARGET_BRANCH=main PULL_REQUEST_HEAD=$(hash_of topic)", "ours")]
#[case::merge_queue("merge", "merge_group BEFORE=$(hash_of main)", "ours")]
#[case::push_to_the_default_branch("main", "push BEFORE=$(hash_of start)", "theirs")]
#[case::push_to_a_named_branch("merge", "push BRANCHES='*' BEFORE=$(hash_of topic)", "theirs")]
#[case::push_under_a_ruleset("topic", "push GITHUB_REF_PROTECTED=true BEFORE=$(hash_of topic)", "ours")]
#[case::first_push("topic", "push GITHUB_REF_PROTECTED=true BEFORE=0000000000000000000000000000000000000000", "ours")]
#[case::later_push("topic", "push BEFORE=$(hash_of topic~1)", "ours")]
#[case::manual_run("topic", "workflow_dispatch", "ours")]
#[tokio::test]
async fn action_reports_the_break_of_its_event(#[case] branch: &str, #[case] event: &str, #[case] subject: &str) {
    assert_rejects_only(&run_action(&server(), branch, event).await, subject);
}

#[tokio::test]
async fn action_trusts_its_workspace_and_the_command_line_says_how() {
    let workspace = server();
    let root = workspace.0.path().to_string_lossy();
    let variables = [
        ("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1"),
        ("GIT_CONFIG_NOSYSTEM", "1"),
        ("GITHUB_WORKSPACE", &root),
        ("PATHS", "."),
        ("BASE", "main"),
        ("FAIL_ON", "error"),
    ];

    assert_rejects_only(&bash(&workspace, &script_in("action.yml", "/runs/steps/4/run"), &variables).await, "ours");

    let refused = bash(&workspace, "schema-registrar check --against-git main", &variables).await;
    assert!(refused.stdout.contains("git config --global --add safe.directory"), "{}", refused.stdout);
}

#[tokio::test]
async fn gitlab_job_of_a_fork_compares_with_the_target_project() {
    let (server, fork) = (server(), Workspace::new());
    // The branch has the target's main, but the fork's own main is outdated.
    let script = format!(
        r#"git clone --quiet --bare "$SERVER" .git/target.git
        git -C "$SERVER" branch --force main start
        git remote add origin "$SERVER"
        git fetch --quiet origin merge
        git checkout --quiet FETCH_HEAD
        export CI_PROJECT_URL=$SERVER CI_MERGE_REQUEST_PROJECT_URL=file://$PWD/.git/target
        {}"#,
        script_in("examples/ci/gitlab-ci.yml", "/schemas/script/0")
    );
    let server = server.0.path().to_string_lossy();

    let ran = bash(&fork, &script, &[("SERVER", &server), ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "main")]).await;

    assert_eq!(ran.stdout.matches("<failure").count(), 1, "{}", ran.stdout);
}

#[rstest]
#[case::files("")]
#[case::overlays("--render")]
#[tokio::test]
async fn consumer_outside_a_sparse_checkout_still_holds(#[case] flag: &str) {
    let workspace = Workspace::new();
    let reader = consumer("billing", "ours", "enforcement: Block", &record("A", "note:string"));
    workspace.write("billing/consumer.yaml", reader);
    workspace.write("billing/kustomization.yaml", "resources: [consumer.yaml]");
    commit_schema(&workspace, "ours", "id:int note:string");
    commit_schema(&workspace, "ours", "id:int");
    workspace.git("sparse-checkout set schemas");

    let ran = bash(&workspace, &format!("schema-registrar check {flag} --against-git HEAD~1"), &[]).await;

    assert!(ran.code == 1 && ran.stdout.contains("billing") && !ran.stdout.contains("1 removed"), "{}", ran.stdout);
}

#[rstest]
#[case::on_the_target("main")]
#[case::on_another_default_branch("merge")]
#[tokio::test]
async fn action_does_not_pass_a_pull_request_that_was_not_checked_out(#[case] checked_out: &str) {
    let server = server();
    server.git("checkout --quiet -b other start");
    server.commit();
    let event = "pull_request_target GITHUB_SHA=$(git rev-parse HEAD) TARGET_BRANCH=main GITHUB_BASE_REF=main \
                 PULL_REQUEST_HEAD=$(hash_of other)";

    let ran = run_action(&server, checked_out, event).await;

    assert!(ran.code == 2 && ran.stdout.contains("lacks that change"), "{}", ran.stdout);
}
