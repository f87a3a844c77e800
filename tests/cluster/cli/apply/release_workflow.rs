//! The guide's workflow for tags ships each release, or its message says how.

use rstest::rstest;

use super::releases::{D, KEYS};
use super::*;
use crate::fixture::shell::bash;

const GUIDE: &str = include_str!("../../../../docs/guides/pipeline.md");
const FLAG: &str = " --fail-on ReleaseSkipped";

impl Setting {
    /// Production has v1.0.0.
    async fn with_workflow() -> Setting {
        let setting = Setting::new().await;
        setting.workspace.git("init --quiet --bare --initial-branch=master .git/origin");
        setting.workspace.git("remote add origin .git/origin");
        setting.workspace.write("registrar.yaml", format!("{KEYS}readyWhen: Registered"));
        setting.publish("v1.0.0", A);
        setting.apply("--applied-ref refs/applied/production --new-registry", 0, "1 new").await;
        setting
    }

    fn publish(&self, tag: &str, fields: &str) {
        self.release(tag, fields);
        self.workspace.git(&format!("push --quiet origin master {tag}"));
    }

    /// Runs a command in a fresh clone of a tag.
    async fn in_clone(&self, tag: &str, depth: &str, command: &str, code: i32, part: &str) -> String {
        let script = format!(
            "rm -rf .git/job && git clone --quiet {depth} --branch {tag} file://$PWD/.git/origin .git/job 2>/dev/null && \
             cd .git/job && export GITHUB_REF=refs/tags/{tag} PRODUCTION={} && {command}",
            self.fake.url()
        );
        let output = bash(&self.workspace, &script, &[]).await;
        assert!(output.code == code && output.stdout.contains(part), "{tag}: {}\n{}", output.code, output.stdout);
        output.stdout
    }

    async fn promote(&self, tag: &str, code: i32, part: &str) -> String {
        self.in_clone(tag, "", command_of_guide(), code, part).await
    }
}

fn command_of_guide() -> &'static str {
    let mut steps = GUIDE.lines().filter_map(|line| line.trim().strip_prefix("- run: "));
    steps.find(|step| step.ends_with(FLAG)).expect("the step that promotes")
}

#[rstest]
#[case::published(B, Some(0))]
#[case::rejected("id:int", Some(1))]
#[case::job_never_ran(B, None)]
#[tokio::test]
async fn revert_ships(#[case] fields: &str, #[case] code: Option<i32>, #[values(A, "id:string z:int=0")] next: &str) {
    let setting = Setting::with_workflow().await;
    setting.publish("v1.1.0", fields);
    if let Some(code) = code {
        setting.promote("v1.1.0", code, "").await;
    }
    setting.commit_orders(A);
    setting.publish("v1.2.0", next);

    setting.promote("v1.2.0", 0, "").await;

    setting.at("v1.2.0", "lookup schemas").await;
}

#[rstest]
#[tokio::test]
async fn correction_of_a_rejected_release_ships(#[values(true, false)] deletes_tag: bool) {
    let setting = Setting::with_workflow().await;
    setting.publish("v1.1.0", "id:string b:int");
    setting.promote("v1.1.0", 1, "not BACKWARD compatible").await;
    setting.publish("v1.1.1", B);

    if deletes_tag {
        setting.workspace.git("push --quiet origin :v1.1.0");
    } else {
        setting.promote("v1.1.1", 1, &format!("run once without{FLAG}")).await;
        setting.in_clone("v1.1.1", "", &command_of_guide().replace(FLAG, ""), 0, "version 2").await;
    }

    setting.promote("v1.1.1", 0, "0 warnings").await;
}

#[tokio::test]
async fn release_of_a_removed_file_is_applied_first_as_advised() {
    let setting = Setting::with_workflow().await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.publish("v1.1.0", A);
    setting.workspace.remove("schemas/users-value.avsc");
    setting.publish("v1.2.0", B);

    setting.promote("v1.2.0", 1, "apply that tag first").await;
    setting.promote("v1.1.0", 0, "1 new").await;
    setting.promote("v1.2.0", 0, "0 warnings").await;
}

#[tokio::test]
async fn job_of_a_tag_that_came_too_late_fails() {
    let setting = Setting::with_workflow().await;
    setting.commit_orders(B);
    setting.publish("v1.2.0", C);
    setting.promote("v1.2.0", 0, "version 2").await;
    setting.workspace.git("tag v1.1.0 HEAD~1");
    setting.workspace.git("push --quiet origin v1.1.0");

    setting.promote("v1.1.0", 1, "do not publish it").await;

    setting.promote("v1.0.0", 0, "is applied already").await;
    setting.promote("v1.2.0", 0, "lacks 1 older or unmerged release: v1.1.0").await;
}

#[tokio::test]
async fn hotfix_of_an_older_release_ships_once_it_is_merged() {
    let setting = Setting::with_workflow().await;
    setting.publish("v1.1.0", B);
    setting.promote("v1.1.0", 0, "version 2").await;
    setting.workspace.git("checkout --quiet v1.0.0");
    setting.publish("v1.0.1", "id:string h:int=0");
    setting.workspace.git("checkout --quiet master");

    let plan = r#"schema-registrar plan --registry "$PRODUCTION" --applied-ref refs/applied/production"#;
    setting.in_clone("v1.0.1", "", plan, 1, "merge the two").await;
    assert!(!setting.promote("v1.0.1", 1, "merge the two").await.contains("--adopt"));

    setting.workspace.git("merge --quiet --no-commit --no-ff --strategy=ours v1.0.1");
    setting.publish("v1.2.0", "id:string b:int=0 h:int=0");
    setting.promote("v1.2.0", 0, "+ release v1.0.1").await;
    setting.promote("v1.0.1", 0, "is applied already").await;
}

#[tokio::test]
async fn squashed_hotfix_is_named_in_a_clone_that_lacks_it() {
    let setting = Setting::with_workflow().await;
    setting.workspace.git("checkout --quiet --detach");
    setting.publish("v1.0.1", "id:string h:int=0");
    setting.workspace.git("checkout --quiet master");
    setting.publish("v1.1.0", "id:string b:int=0 h:int=0");
    setting.in_clone("v1.1.0", "--depth=1", command_of_guide(), 0, "unmerged release: v1.0.1").await;
}

#[rstest]
#[case::pre_release("v1.3.0-rc1", "", "is not on origin/master")]
#[case::on_a_named_branch("v1.3.0-rc1", " --branch next", "registered")]
#[case::release("v1.0.1", "", "registered")]
#[tokio::test]
async fn unmerged_tag_writes_only_if_it_is_a_release(#[case] tag: &str, #[case] flag: &str, #[case] part: &str) {
    let setting = Setting::with_workflow().await;
    setting.workspace.git("checkout --quiet -b next");
    setting.publish(tag, B);
    setting.workspace.git("push --quiet origin next");

    setting
        .in_clone(tag, "", &format!("{}{flag}", command_of_guide()), if part == "registered" { 0 } else { 2 }, part)
        .await;

    assert_eq!(setting.sizes("orders-value").len(), if part == "registered" { 2 } else { 1 });
}

#[tokio::test]
async fn plan_completes_a_shallow_clone() {
    let setting = Setting::with_workflow().await;
    setting.publish("v1.1.0", B);
    setting.publish("v1.2.0", D);
    let plan = r#"schema-registrar plan --registry "$PRODUCTION" --applied-ref refs/applied/production"#;
    setting.in_clone("v1.2.0", "--depth=1", plan, 3, "+ release v1.1.0").await;
}

#[rstest]
#[case::with_a_new_file(&record("Order", "id:int"), true)]
#[case::invalid("{", false)]
#[tokio::test]
async fn revert_of_a_whole_release_ships(#[case] text: &str, #[case] adds_file: bool) {
    let setting = Setting::with_workflow().await;
    setting.workspace.write(ORDERS, text);
    if adds_file {
        setting.workspace.write("schemas/users-value.avsc", record("User", A));
    }
    setting.workspace.commit();
    setting.workspace.git("tag v1.1.0");
    setting.workspace.git("revert --no-edit HEAD");
    setting.workspace.git("push --quiet origin v1.1.0");
    setting.publish("v1.2.0", A);

    setting.promote("v1.2.0", 0, "delete its tag").await;
}

#[tokio::test]
async fn plan_of_a_late_tag_agrees_with_its_job() {
    let setting = Setting::with_workflow().await;
    setting.publish("v1.1.0", B);
    setting.publish("v1.2.0", A);
    setting.promote("v1.2.0", 0, "").await;

    let plan = r#"schema-registrar plan --registry "$PRODUCTION" --applied-ref refs/applied/production"#;
    assert!(!setting.in_clone("v1.1.0", "", plan, 0, "is applied already").await.contains("would register"));
    setting.in_clone("v1.1.0", "", &format!("{plan}{FLAG}"), 1, "do not publish it").await;
    setting.promote("v1.1.0", 1, "do not publish it").await;
}

#[tokio::test]
async fn job_of_a_deleted_tag_writes_no_unmerged_draft() {
    let setting = Setting::with_workflow().await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.publish("v1.1.0", B);
    let command = format!("git push --quiet origin :v1.1.0 && {}", command_of_guide());
    setting.in_clone("v1.1.0", "", &command, 2, "is not on origin/master").await;
    assert_eq!(setting.sizes("orders-value"), [1]);
}

#[tokio::test]
async fn draft_cannot_make_its_own_tag_a_release() {
    let setting = Setting::with_workflow().await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.workspace.write("registrar.yaml", "include: [schemas]\nreleases: '*'");
    setting.publish("try-1", B);

    setting.promote("try-1", 2, "is not on origin/master").await;

    assert_eq!(setting.sizes("orders-value"), [1]);
}
