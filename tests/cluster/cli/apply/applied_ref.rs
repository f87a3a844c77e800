//! `--applied-ref` records each success, and believes its record only if the registry agrees.

use rstest::rstest;
use serde_json::Value;

use super::*;
use crate::cli::cases::script_in;
use crate::fixture::shell::bash;

const REF: &str = "refs/applied/production";
const USERS: &str = "users/users-value.avsc";
const UNPROVEN: &str = "the registry lacks that commit's text of";

impl Setting {
    /// A repository with a remote, whose first commit is applied and recorded.
    async fn with_ref(flavour: Flavour) -> Setting {
        let setting = Setting::on(flavour).await;
        setting.workspace.git("init --quiet --bare --initial-branch=master .git/origin");
        setting.workspace.git("remote add origin .git/origin");
        setting.workspace.write(USERS, record("User", A));
        setting.push_orders(A);
        setting.job("", "--new-registry", 0, "2 new").await;
        setting
    }

    fn push_orders(&self, fields: &str) {
        self.commit_orders(fields);
        self.workspace.git("push --quiet origin HEAD");
    }

    /// Runs the pipeline's command. `variables` are assignments for the shell.
    async fn job(&self, variables: &str, more: &str, code: i32, part: &str) -> String {
        let command = format!("{variables} schema-registrar {}", self.line(&format!("--applied-ref {REF} {more}")));
        let output = bash(&self.workspace, &command, &[]).await;
        assert!(output.code == code && output.stdout.contains(part), "{command}: {}\n{}", output.code, output.stdout);
        output.stdout
    }

    async fn assert_recorded(&self, revision: &str) {
        let script = format!(r#"test "$(git -C .git/origin rev-parse {REF})" = "$(git rev-parse {revision})""#);
        bash(&self.workspace, &script, &[]).await.ok();
    }
}

#[rstest]
#[tokio::test]
async fn stops_after_a_rollback_that_loses_only_a_version(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let setting = Setting::with_ref(flavour).await;
    let backup = setting.fake.backup();
    setting.push_orders(B);
    setting.job("", "", 0, "1 changed").await;
    setting.fake.restore(backup);
    setting.push_orders(C);

    let output = setting.job("", "", 2, &format!("{UNPROVEN} \"orders-value\"")).await;

    assert!(
        ["restore", "its own ref", "paths", "--new-registry"].iter().all(|cause| output.contains(cause)),
        "{output}"
    );
    assert_eq!(setting.sizes("orders-value"), [1]);
    setting.assert_recorded("HEAD~1").await;
    setting.job("", "--new-registry", 0, "1 changed").await;
    setting.assert_recorded("HEAD").await;
}

#[rstest]
#[case::same_commit("HEAD")]
#[case::retried_job("HEAD~1")]
#[tokio::test]
async fn stops_if_another_job_moves_the_ref(#[case] checkout: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.write(USERS, record("User", B));
    setting.push_orders(B);
    setting.push_orders(C);
    setting.job("", "schemas", 0, "1 changed").await;
    setting.workspace.git(&format!("checkout --quiet {checkout}"));

    setting.job("", "users", 2, "give each job its own ref").await;

    assert_eq!(setting.sizes("users-value"), [1]);
}

#[tokio::test]
async fn late_run_writes_nothing_and_leaves_the_ref() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    setting.job("", "", 0, "1 changed").await;
    setting.workspace.git("checkout --quiet HEAD~1");
    setting.fake.clear_log();

    setting.job("", "", 0, "is applied already").await;

    assert_eq!(writes(&setting.fake), [""; 0]);
    setting.assert_recorded("master").await;
}

#[rstest]
#[case::version("/subjects/orders-value/versions/2")]
#[case::subject("/subjects/orders-value")]
#[tokio::test]
async fn soft_deleted_text_is_no_loss(#[case] path: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    setting.job("", "", 0, "1 changed").await;
    assert_eq!(setting.fake.behind("DELETE", path, Value::Null).status, 200);
    setting.push_orders("id:string corrected:int=0");

    let output = setting.job("", "", 0, "registered").await;
    assert!(!output.contains("was deleted in the registry"), "{output}");
}

#[tokio::test]
async fn unrelated_commit_warns_that_it_undoes_a_deletion() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    assert_eq!(setting.fake.behind("DELETE", "/subjects/orders-value", Value::Null).status, 200);
    setting.workspace.write("README.md", "An unrelated edit.");
    setting.push_orders(A);

    setting.job("", "", 0, r#"subject "orders-value" was deleted in the registry"#).await;
}

/// Each pair is a file of the recorded commit, and its next text.
#[rstest]
#[case::wider_include("registrar.yaml", "include: [schemas]", "include: [schemas, more]")]
#[case::new_rule("registrar.yaml", "include: [schemas]", "include: [schemas]\nsubject: '{record}'")]
#[case::resumed("more/p.yaml", &paused("true"), &paused("false"))]
#[tokio::test]
async fn subject_that_the_recorded_commit_did_not_write_is_new(
    #[case] file: &str,
    #[case] old: &str,
    #[case] new: &str,
) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]");
    setting.workspace.write("more/more-value.avsc", record("More", A));
    setting.workspace.write(file, old);
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.workspace.write(file, new);
    setting.push_orders(A);

    setting.job("", "", 0, "1 new").await;
}

fn paused(value: &str) -> String {
    let name = format!("p, annotations: {{schemaregistrar.dev/paused: '{value}'}}");
    resource("Schema", &name, r#"schema: '"int"'"#)
}

#[tokio::test]
async fn reference_that_stays_behind_is_no_loss() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    let schema = |name: &str, fields: &str, more: &str| {
        let text = Value::from(record(&name.to_uppercase(), fields));
        setting.workspace.write(&format!("{name}.yaml"), resource("Schema", name, &format!("schema: {text}{more}")));
    };
    for (shared, own) in [(A, "m:M"), (B, "m:M"), (B, "m:M n:int=0")] {
        schema("m", shared, "");
        schema("o", own, ", references: [{name: M, schemaRef: {name: m}}]");
        setting.push_orders(A);
        setting.job("", "", 0, "registered").await;
    }
}

#[tokio::test]
async fn failed_push_says_that_the_schemas_were_applied() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    setting.workspace.git("remote set-url --push origin /dev/null");

    let output = setting.job("", "", 2, "the schemas were applied, but").await;

    assert!(output.contains("registered: version 2"), "{output}");
    setting.workspace.git("remote set-url --push origin .git/origin");
    setting.job("", "", 0, "2 unchanged").await;
    setting.assert_recorded("HEAD").await;
}

#[rstest]
#[case::text(ORDERS, &record("Order", B))]
#[case::subject("registrar.yaml", "include: [schemas]\nsubject: '{record}'")]
#[tokio::test]
async fn uncommitted_edit_is_not_recorded(#[case] file: &str, #[case] text: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.write(file, text);
    setting.fake.clear_log();
    setting.job("", "", 2, "uncommitted edit").await;
    assert_eq!(writes(&setting.fake), [""; 0]);
}

#[rstest]
#[case::github("GITHUB_REF=refs/heads/draft", "", false)]
#[case::gitlab("CI_COMMIT_BRANCH=draft", "", false)]
#[case::protected("GITHUB_REF=refs/heads/draft GITHUB_REF_PROTECTED=true", "", true)]
#[case::azure("BUILD_REASON=PullRequest", "", false)]
#[case::merge_queue("GITHUB_REF=refs/heads/gh-readonly-queue/master/pr-1 GITHUB_REF_PROTECTED=true", "", false)]
#[case::other_checkout("GITHUB_REF=refs/heads/master GITHUB_EVENT_NAME=workflow_run", "", false)]
#[case::other_checkout_that_is_named("GITHUB_REF=refs/heads/master", "--branch draft", true)]
#[case::tag("GITHUB_REF=refs/tags/v1", "", true)]
#[case::named("GITHUB_REF=refs/heads/draft", "--branch 'dra*'", true)]
#[tokio::test]
async fn feature_branch_is_only_checked(#[case] variables: &str, #[case] flag: &str, #[case] is_written: bool) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.push_orders(B);

    let output = setting.job(variables, flag, 0, "1 changed").await;

    assert_eq!(output.contains("only checks"), !is_written, "{output}");
    assert_eq!(output.contains("GitHub calls it protected"), is_written && variables.contains("PROTECTED"), "{output}");
    assert_eq!(setting.sizes("orders-value").len() == 2, is_written);
    setting.assert_recorded(if is_written { "draft" } else { "master" }).await;
}

#[tokio::test]
async fn only_the_branch_that_the_registry_already_follows_still_writes() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.git("checkout --quiet -b develop");
    setting.push_orders(B);
    setting.job("", "", 0, "registered").await;
    setting.push_orders(C);
    setting.job("GITHUB_REF=refs/heads/develop", "", 0, "registered: version 3").await;

    // That run has recorded its branch, so one that is cut from it does not write.
    setting.workspace.git("checkout --quiet -b feature/draft");
    setting.push_orders(&format!("{C} draft:int=0"));
    setting.job("GITHUB_REF=refs/heads/feature/draft", "", 0, "only checks").await;
    setting.workspace.git("push --quiet origin HEAD:develop");
    setting.job("GITHUB_REF=refs/heads/develop", "", 0, "registered: version 4").await;
}

#[rstest]
#[case::by_default("", "input \"branches\"")]
#[case::named("release/*\ndraft\n", "registered: version 2")]
#[tokio::test]
async fn action_writes_only_from_a_named_branch(#[case] branches: &str, #[case] part: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.push_orders(B);
    let variables = [
        ("REGISTRY", &*setting.fake.url()),
        ("APPLIED_REF", REF),
        ("BRANCHES", branches),
        ("DEFAULT_BRANCH", "master"),
        ("GITHUB_REF", "refs/heads/draft"),
        ("GITHUB_EVENT_NAME", "push"),
        ("GITHUB_ACTION_PATH", test_support::ROOT),
        ("PATHS", "."),
        ("FAIL_ON", "error"),
    ];

    let output = bash(&setting.workspace, &script_in("action.yml", "/runs/steps/4/run"), &variables).await.ok();

    assert!(output.contains(part), "{output}");
    assert_eq!(setting.sizes("orders-value").len() == 2, !branches.is_empty());
}

#[rstest]
#[case::short_name("production", "expected the full name of a ref")]
#[case::default_branch("refs/heads/master", "that is the default branch")]
#[tokio::test]
async fn unfit_ref_is_refused(#[case] name: &str, #[case] part: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.apply_without_writes(&format!("--applied-ref {name}"), 2, part).await;
}

#[tokio::test]
async fn reused_workspace_with_a_deleted_branch_and_a_hook_still_applies() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    setting.workspace.git("update-ref refs/remotes/origin/fix HEAD");
    setting.workspace.git("-C .git/origin branch fix/a master");

    setting.job("", "", 0, "registered").await;

    setting.push_orders(C);
    setting.workspace.write(".git/hooks/pre-push", "#!/bin/sh\nexit 1\n");
    setting.job("chmod +x .git/hooks/pre-push &&", "", 0, "registered").await;
}

#[tokio::test]
async fn host_that_accepts_only_branches_is_quoted_and_the_advice_works() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.git("checkout --quiet -b develop");
    setting.push_orders(B);
    let hook = "#!/bin/sh\ngrep -qv refs/heads/ || exit 0\nprintf '\\n=====\\nDenied:\\nonly branches\\n'\nexit 1\n";
    setting.workspace.write(".git/origin/hooks/pre-receive", hook);

    let output = setting.job("chmod +x .git/origin/hooks/pre-receive &&", "", 2, "remote: Denied: only branches").await;

    let flag = "--applied-ref refs/heads/applied/production";
    assert!(output.contains(flag), "{output}");
    let command = format!("GITHUB_REF=refs/heads/develop schema-registrar {} --branch develop", setting.line(flag));
    bash(&setting.workspace, &command, &[]).await.ok();
    setting.workspace.git("-C .git/origin show-ref --quiet refs/heads/applied/production");
}

#[rstest]
#[case::workflow(
    "refusing to allow a GitHub App to update workflow ci.yaml without `workflows` permission",
    "may write workflows"
)]
#[case::rule("this ref is protected", "change the host's rule")]
#[tokio::test]
async fn refusal_of_the_host_is_quoted_without_advising_a_right_that_the_job_has(
    #[case] refusal: &str,
    #[case] advice: &str,
) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    setting.workspace.write(".git/origin/hooks/pre-receive", format!("#!/bin/sh\necho '{refusal}'\nexit 1\n"));

    let output = setting.job("chmod +x .git/origin/hooks/pre-receive &&", "", 2, refusal).await;

    assert!(output.contains(advice) && !output.contains("contents: write"), "{output}");
}

#[tokio::test]
async fn job_passes_if_another_has_moved_the_ref_to_its_commit() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    // The other job wins just before this push.
    let hook = format!("#!/bin/sh\nenv -u GIT_QUARANTINE_PATH git update-ref {REF} master\n");
    setting.workspace.write(".git/origin/hooks/pre-receive", hook);
    bash(&setting.workspace, "chmod +x .git/origin/hooks/pre-receive", &[]).await.ok();

    setting.job("", "", 0, "1 changed").await;

    setting.assert_recorded("HEAD").await;
}

#[rstest]
#[case::github("GITHUB_EVENT_NAME=pull_request", "", false)]
#[case::circle("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=feature", "", false)]
#[case::circle_on_the_default_branch("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=master", "", true)]
#[case::circle_on_a_named_branch("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=develop", " --branch develop", true)]
#[tokio::test]
async fn pull_request_only_checks_in_either_kind_of_pipeline(
    #[case] variables: &str,
    #[case] branch: &str,
    #[case] is_written: bool,
    #[values("--catch-up", "--applied-ref refs/applied/production")] flag: &str,
) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    let command = format!("{variables} schema-registrar {}{branch}", setting.line(flag));

    let output = bash(&setting.workspace, &command, &[]).await;

    assert_eq!((output.code, output.stdout.contains("only checks")), (0, !is_written), "{}", output.stdout);
    assert_eq!(setting.sizes("orders-value").len(), 1 + usize::from(is_written));
}

#[rstest]
#[case::draft("GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=master", "", 2)]
#[case::target_is_not_in_the_clone("CI_MERGE_REQUEST_IID=7 CI_MERGE_REQUEST_TARGET_BRANCH_NAME=develop", "", 2)]
#[case::after_the_merge("git branch --force master; GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=master", "", 0)]
#[case::files_of_the_draft(
    "git checkout --quiet master; git checkout draft -- schemas; GITHUB_EVENT_NAME=pull_request_target GITHUB_BASE_REF=master GITHUB_REF=refs/heads/master GITHUB_SHA=$(git rev-parse HEAD)",
    "",
    2
)]
#[case::disposable("GITHUB_EVENT_NAME=pull_request", "--disposable", 0)]
#[case::circle("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=draft", "", 2)]
#[case::circle_on_a_named_branch("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=draft", "--branch draft", 0)]
#[tokio::test]
async fn pull_request_without_a_flag_writes_only_after_its_merge(
    #[case] start: &str,
    #[case] flags: &str,
    #[case] code: i32,
) {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.commit_orders(B);

    let output = bash(&setting.workspace, &format!("{start} schema-registrar {}", setting.line(flags)), &[]).await;

    assert_eq!((output.code, output.stdout.contains("add --disposable")), (code, code == 2), "{}", output.stdout);
    assert_eq!(setting.sizes("orders-value").len(), if code == 0 { 2 } else { 1 });
}

#[tokio::test]
async fn pull_request_with_catch_up_keeps_its_base_and_fills_a_disposable_registry() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    setting.commit_orders("id:int");
    let run = async |flags: &str| {
        let command = format!("GITHUB_EVENT_NAME=pull_request schema-registrar {} --catch-up", setting.line(flags));
        bash(&setting.workspace, &command, &[]).await.code
    };
    assert_eq!((run("--against-git HEAD~1").await, setting.sizes("orders-value")), (1, vec![]));
    assert_eq!((run("--disposable").await, setting.sizes("orders-value")), (0, vec![1]));
}

#[tokio::test]
async fn circle_does_not_take_a_feature_branch_for_the_one_that_it_is_cut_from() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.git("checkout --quiet -b develop");
    setting.push_orders(B);
    setting.job("", "", 0, "version 2").await;
    setting.workspace.git("checkout --quiet -b feature");
    setting.push_orders(C);
    setting.job("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=feature", "", 0, "only checks").await;
}

#[tokio::test]
async fn branch_without_a_ref_is_refused_where_it_would_restrict_nothing() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.apply_without_writes("--branch master", 2, "--branch has no effect here").await;
}
