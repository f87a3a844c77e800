//! `--applied-ref` records each success, and believes its record only if the registry agrees.

use rstest::rstest;
use serde_json::Value;

use super::*;
use crate::fixture::shell::bash;

pub const REF: &str = "refs/applied/production";
const USERS: &str = "users/users-value.avsc";
const UNPROVEN: &str = "the registry lacks that commit's text of";

impl Setting {
    /// A repository with a remote, whose first commit is applied and recorded.
    pub(super) async fn with_ref(flavour: Flavour) -> Setting {
        let setting = Setting::on(flavour).await;
        setting.workspace.git("init --quiet --bare --initial-branch=master .git/origin");
        setting.workspace.git("remote add origin .git/origin");
        setting.workspace.write(USERS, record("User", A));
        setting.push_orders(A);
        setting.job("", "--new-registry", 0, "2 new").await;
        setting
    }

    pub(super) fn push_orders(&self, fields: &str) {
        self.commit_orders(fields);
        self.workspace.git("push --quiet origin HEAD");
    }

    /// Runs the pipeline's command. `variables` are assignments for the shell.
    pub(super) async fn job(&self, variables: &str, more: &str, code: i32, part: &str) -> String {
        let command = format!("{variables} schema-registrar {}", self.line(&format!("--applied-ref {REF} {more}")));
        let output = bash(&self.workspace, &command, &[]).await;
        assert!(output.code == code && output.stdout.contains(part), "{command}: {}\n{}", output.code, output.stdout);
        output.stdout
    }

    pub(super) async fn assert_recorded(&self, revision: &str) {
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
    setting.push_orders(B);
    let hook = "#!/bin/sh\ngrep -qv refs/heads/ || exit 0\nprintf '\\n=====\\nDenied:\\nonly branches\\n'\nexit 1\n";
    setting.workspace.write(".git/origin/hooks/pre-receive", hook);

    let output = setting.job("chmod +x .git/origin/hooks/pre-receive &&", "", 2, "remote: Denied: only branches").await;

    let flag = "--applied-ref refs/heads/applied/production";
    assert!(output.contains(flag), "{output}");
    setting.apply(flag, 0, "2 unchanged").await;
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

#[tokio::test]
async fn apply_without_a_flag_prints_the_command_that_notices_a_rollback() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    let backup = setting.fake.backup();
    setting.push_orders(B);
    setting.job("", "", 0, "1 changed").await;
    setting.fake.restore(backup);
    setting.push_orders(C);

    for flags in ["", "--against-git=", "--against-git=0000000000000000000000000000000000000000"] {
        let output = setting.workspace.expect(&setting.exact_line(flags), 2, "what was applied before").await;
        let advised = bash(&setting.workspace, output.split_once("run: ").unwrap().1, &[]).await;
        assert!(advised.code == 2 && advised.stdout.contains(UNPROVEN), "{}", advised.stdout);
    }

    assert_eq!(setting.sizes("orders-value"), [1]);
}

#[tokio::test]
async fn new_ref_needs_the_texts_of_head_or_the_last_applied_commit() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.apply_without_writes("--applied-ref refs/applied/same", 0, "2 unchanged").await;
    setting.workspace.git("-C .git/origin show-ref --quiet refs/applied/same");
    setting.push_orders(B);

    setting.apply_without_writes("--applied-ref refs/applied/other", 2, "--against-git").await;

    setting.apply("--applied-ref refs/applied/other --against-git HEAD~1", 0, "version 2").await;
}

#[rstest]
#[tokio::test]
async fn job_that_cannot_push_is_told_what_it_misses(#[values("--catch-up", "--against-git HEAD~1")] flag: &str) {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.apply(flag, 0, "cannot notice that the registry was rolled back").await;
}
