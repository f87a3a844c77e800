//! `apply` writes only a commit that git shows to be deployed, whatever the CI service says.

use rstest::rstest;
use test_support::harness::Output;

use super::applied_ref::REF;
use super::*;
use crate::cli::cases::script_in;
use crate::fixture::shell::bash;

const WITH_REF: &str = "--applied-ref refs/applied/production";

impl Setting {
    /// The pushed branch `draft` has a further version.
    async fn with_draft() -> Setting {
        let setting = Setting::with_ref(Flavour::Confluent).await;
        setting.workspace.git("checkout --quiet -b draft");
        setting.push_orders(B);
        setting
    }

    /// Runs `apply` after a script, which may end with assignments.
    pub(super) async fn apply_after(&self, script: &str, flags: &str) -> Output {
        bash(&self.workspace, &format!("{script} schema-registrar {}", self.line(flags)), &[]).await
    }

    fn assert_versions(&self, ran: &Output, code: i32, part: &str, versions: usize) {
        assert!(ran.code == code && ran.stdout.contains(part), "{}: {}", ran.code, ran.stdout);
        assert_eq!(self.sizes("orders-value").len(), versions, "{}", ran.stdout);
    }
}

/// Enters a detached checkout of one commit, as a runner makes it.
pub fn shallow_checkout(revision: &str) -> String {
    format!(
        r#"commit=$(git rev-parse {revision}) url=file://$PWD/.git/origin; rm -rf .git/job; git init -q .git/job; cd .git/job
        git remote add origin "$url"; git fetch -q --no-tags --depth=1 origin "$commit"; git checkout -q FETCH_HEAD;"#
    )
}

#[rstest]
#[case::text("sed -i s/Order/Draft/ schemas/*;", "has an uncommitted edit")]
#[case::staged("sed -i s/Order/Draft/ schemas/*; git add .;", "has an uncommitted edit")]
#[case::hidden("git update-index --assume-unchanged schemas/*; sed -i s/Order/Draft/ schemas/*;", "uncommitted edit")]
#[case::new_file("cp schemas/orders-value.avsc schemas/draft-value.avsc;", "draft-value.avsc is not committed")]
#[case::settings(
    "printf 'include: [schemas]\\ncompatibility: NONE' >registrar.yaml;",
    "registrar.yaml is not committed"
)]
#[case::unpushed(
    "sed -i 's/]}/,{\"name\":\"x\",\"type\":\"int\",\"default\":0}]}/' schemas/*; git commit -qam x;",
    "is not on origin/master"
)]
#[tokio::test]
async fn text_that_only_this_clone_has_is_not_written(#[case] edit: &str, #[case] cause: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    bash(&setting.workspace, edit, &[]).await.ok();

    for flags in [WITH_REF, "--catch-up", "--against-git HEAD", "--new-registry"] {
        setting.apply_without_writes(flags, 2, cause).await;
    }

    setting.workspace.git("reset --quiet");
    setting.apply("--disposable", if edit.contains("Draft") { 1 } else { 0 }, "").await;
}

#[tokio::test]
async fn edit_of_a_file_that_is_not_read_stops_only_derived_input() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.write("template.txt", "old");
    setting.push_orders(B);
    setting.workspace.write("template.txt", "draft");
    setting.workspace.write("job.log", "");

    setting.job("", "", 0, "version 2").await;

    let input = resource("Schema", "piped", r#"schema: '"int"'"#);
    let piped = setting.workspace.pipe(&setting.line("--new-registry -"), &input).await;
    assert!(piped.code == 2 && piped.stderr.contains("uncommitted template.txt"), "{}", piped.stderr);
}

#[rstest]
#[case::without_variables("")]
#[case::protected_on_github("GITHUB_EVENT_NAME=push GITHUB_REF=refs/heads/draft GITHUB_REF_PROTECTED=true")]
#[case::jenkins("JENKINS_URL=url BRANCH_NAME=draft")]
#[case::variables_that_claim_the_default_branch("CI_COMMIT_BRANCH=master CI_DEFAULT_BRANCH=draft")]
#[case::unnamed_tag("git tag v1; git push -q origin v1; GITHUB_REF=refs/tags/v1")]
#[case::local_branch_with_the_default_name("git branch --force master;")]
#[case::former_default_branch("git remote set-head origin draft;")]
#[case::shallow(&shallow_checkout("draft"))]
#[tokio::test]
async fn unmerged_commit_is_written_only_if_its_branch_is_named(#[case] job: &str) {
    let setting = Setting::with_draft().await;

    for flags in [WITH_REF, "--catch-up", "--against-git HEAD --branch other"] {
        setting.assert_versions(&setting.apply_after(job, flags).await, 2, "name it with --branch", 1);
        bash(&setting.workspace, "git tag -d v1 || true", &[]).await.ok();
    }

    let named = setting.apply_after(job, &format!("{WITH_REF} --branch 'dra*'")).await;
    setting.assert_versions(&named, 0, "version 2", 2);
    setting.assert_recorded("draft").await;
}

#[tokio::test]
async fn named_tag_counts_once_it_is_pushed() {
    let setting = Setting::with_draft().await;
    setting.workspace.git("tag hotfix-1");
    setting.job("", "--branch 'hotfix-*'", 2, "push that").await;

    setting.job("git push -q origin hotfix-1;", "--branch 'hotfix-*'", 0, "version 2").await;
}

#[tokio::test]
async fn only_a_loopback_registry_is_offered_as_disposable() {
    let setting = Setting::with_draft().await;
    setting.apply("", 2, "add --disposable").await;

    // The draft is refused before the name is resolved.
    let output = setting.workspace.expect("apply --catch-up --registry https://registry.invalid", 2, "--branch").await;

    assert!(!output.contains("--disposable"), "{output}");
}

#[rstest]
#[case::shallow(&shallow_checkout("master"), WITH_REF)]
#[case::shallow_and_behind(&format!("git commit -q --allow-empty -m later; git push -q origin HEAD; {}", shallow_checkout("master~1")), WITH_REF)]
#[case::stale_tracking_branch("git update-ref refs/remotes/origin/master HEAD~1;", "--catch-up")]
#[case::without_credentials("git checkout -q --detach; git remote set-url origin /dev/null;", "--catch-up")]
#[case::after_the_merge("GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=master", WITH_REF)]
#[case::branch_with_a_pull_request("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=master", "--catch-up")]
#[tokio::test]
async fn deployed_commit_is_written_from_any_checkout(#[case] job: &str, #[case] flags: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);

    setting.assert_versions(&setting.apply_after(job, flags).await, 0, "version 2", 2);
}

#[tokio::test]
async fn job_that_can_neither_see_nor_ask_the_remote_names_the_setting() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(B);
    let job = format!("{} git remote set-url origin /dev/null;", shallow_checkout("master"));

    setting.assert_versions(&setting.apply_after(&job, "--catch-up").await, 2, "persist-credentials", 1);
}

#[rstest]
#[case::github("GITHUB_EVENT_NAME=pull_request")]
#[case::azure("BUILD_REASON=PullRequest")]
#[case::circle("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=draft")]
#[case::merge_queue_on_buildkite("BUILDKITE_BRANCH=gh-readonly-queue/master/pr-1-abc")]
#[case::files_of_the_draft(
    "git checkout -q master; git checkout -q draft -- schemas; GITHUB_EVENT_NAME=pull_request_target GITHUB_BASE_REF=master"
)]
#[tokio::test]
async fn pull_request_only_checks_in_either_kind_of_pipeline(#[case] job: &str) {
    let setting = Setting::with_draft().await;

    for flags in [WITH_REF, "--catch-up"] {
        setting.assert_versions(&setting.apply_after(job, flags).await, 0, "only checks", 1);
    }
    setting.assert_versions(&setting.apply_after(job, "--against-git master").await, 2, "nothing was written", 1);
    setting.assert_versions(&setting.apply_after(job, "--disposable").await, 0, "version 2", 2);
}

#[tokio::test]
async fn pull_request_without_a_remote_is_written_only_after_its_merge() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.commit_orders(B);
    let (job, flags) = ("CI_MERGE_REQUEST_IID=7", "--against-git HEAD~1");
    setting.assert_versions(&setting.apply_after(job, flags).await, 2, "for a pull request", 1);

    setting.workspace.git("branch --force master");

    setting.assert_versions(&setting.apply_after(job, flags).await, 0, "version 2", 2);
}

#[rstest]
#[case::by_default("", "input \"branches\"")]
#[case::named("release/*\ndraft\n", "registered: version 2")]
#[tokio::test]
async fn action_writes_only_from_a_named_branch(#[case] branches: &str, #[case] part: &str) {
    let setting = Setting::with_draft().await;
    let variables = [
        ("REGISTRY", &*setting.fake.url()),
        ("APPLIED_REF", REF),
        ("BRANCHES", branches),
        ("DEFAULT_BRANCH", "master"),
        ("GITHUB_REF", "refs/heads/draft"),
        ("GITHUB_REF_PROTECTED", "true"),
        ("GITHUB_EVENT_NAME", "push"),
        ("GITHUB_ACTION_PATH", test_support::ROOT),
        ("PATHS", "."),
        ("FAIL_ON", "error"),
    ];

    let ran = bash(&setting.workspace, &script_in("action.yml", "/runs/steps/4/run"), &variables).await;

    setting.assert_versions(&ran, 0, part, if branches.is_empty() { 1 } else { 2 });
}

#[tokio::test]
async fn link_from_outside_git_does_not_hide_a_draft() {
    let (setting, outside) = (Setting::with_draft().await, tempfile::tempdir().unwrap());
    std::os::unix::fs::symlink(setting.workspace.0.join(ORDERS), outside.path().join("orders-value.avsc")).unwrap();

    let flags = format!("--adopt {}", outside.path().display());
    setting.workspace.expect(&setting.exact_line(&flags), 2, "is not on origin/master").await;
}

#[tokio::test]
async fn generated_file_is_written_from_the_folder_that_the_message_asks_for() {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.workspace.write("generated/bills-value.avsc", record("Bill", A));
    setting.job("", "", 2, "a folder that .gitignore lists").await;

    setting.workspace.write(".gitignore", "generated/");
    setting.workspace.write("registrar.yaml", "include: [schemas, users, generated]");
    setting.push_orders(A);

    setting.job("", "--new-registry", 0, "bills-value: registered").await;
}
