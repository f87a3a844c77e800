//! The level that git declares today binds, whatever the registry or an old commit says.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fault};

use super::drafts::shallow_checkout;
use super::*;

const BROKEN: &str = "id:long";

impl Setting {
    fn declare_level(&self, level: Option<&str>) {
        let line = level.map(|level| format!("compatibility: {level}\n")).unwrap_or_default();
        self.workspace.write("registrar.yaml", format!("include: [schemas]\n{line}"));
    }

    /// Applies a commit for each level. They are tagged with it.
    async fn with_levels(levels: &[&str]) -> Setting {
        let setting = Setting::with_ref(Flavour::Confluent).await;
        for level in levels {
            setting.declare_level(Some(level));
            setting.push_orders(A);
            setting.workspace.git(&format!("tag {level}"));
            setting.job("", "", 0, "").await;
        }
        setting
    }
}

#[rstest]
#[tokio::test]
async fn none_that_nothing_declares_lets_no_break_through(#[values("/config", "/config/orders-value")] path: &str) {
    let setting = Setting::with_history(&[A]).await;
    setting.fake.behind("PUT", path, json!({"compatibility": "NONE"}));
    setting.commit_orders(BROKEN);

    setting.plan("--against-git HEAD~1", 1, "BACKWARD is assumed").await;
    let output = setting.apply_without_writes("", 1, "BACKWARD is assumed").await;
    assert!(output.contains("give only this file a rule"), "{output}");

    setting.declare_level(Some("NONE"));
    setting.workspace.commit();
    setting.apply("", 0, "version 2").await;
}

#[tokio::test]
async fn disposable_registry_keeps_its_none() {
    let setting = Setting::with_history(&[A]).await;
    setting.fake.behind("PUT", "/config", json!({"compatibility": "NONE"}));
    setting.commit_orders(BROKEN);
    setting.apply("--disposable", 0, "version 2").await;
}

#[tokio::test]
async fn reverted_none_lets_no_break_through_if_levels_cannot_be_read() {
    let setting = Setting::with_levels(&["NONE"]).await;
    for route in ["GET /config", "GET /config/{}"] {
        setting.fake.fail(route, usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied operation")));
    }
    setting.declare_level(None);
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.push_orders(BROKEN);

    let output = setting.job("", "", 1, "cannot read the registry's level").await;

    assert!(!output.contains("or NONE") && setting.sizes("orders-value") == [1], "{output}");
}

#[rstest]
#[tokio::test]
async fn old_job_in_a_shallow_clone_keeps_the_later_level(#[values("--catch-up", "--against-git HEAD")] flags: &str) {
    let setting = Setting::with_levels(&["NONE", "FULL"]).await;

    let ran = setting.apply_after(&shallow_checkout("NONE"), flags).await;

    assert!(ran.code == 0 && ran.stdout.contains("stays FULL"), "{}", ran.stdout);
    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
}

#[tokio::test]
async fn loosening_fails_alone_if_the_remote_cannot_be_asked() {
    let setting = Setting::with_levels(&["FULL"]).await;
    let project = "include: [schemas, users]\nrules: [{files: orders-value.avsc, compatibility: NONE}]";
    setting.workspace.write("registrar.yaml", project);
    setting.workspace.write("users/users-value.avsc", record("User", B));
    setting.push_orders(A);

    let ran = setting.apply_after("git remote set-url origin /dev/null;", "--catch-up").await;

    assert!(ran.code == 1 && ran.stdout.contains("--applied-ref"), "{}", ran.stdout);
    assert_eq!((setting.level("orders-value").as_deref(), setting.sizes("users-value")), (Some("FULL"), vec![1, 2]));
    setting.job("git remote set-url origin .git/origin;", "", 0, "FULL to NONE").await;
}

#[rstest]
#[case::passes_both(B, 0)]
#[case::passes_only_the_old_level("id:bytes=\"\" b:int=0 c:int", 1)]
#[tokio::test]
async fn hotfix_of_an_old_tag_passes_the_later_level_and_loosens_nothing(#[case] fields: &str, #[case] code: i32) {
    let setting = Setting::with_levels(&["NONE", "FULL"]).await;
    setting.workspace.git("checkout --quiet -b hotfix NONE");
    setting.push_orders(fields);

    let output = setting.job("", "--branch hotfix", code, "FULL").await;

    assert!(!output.contains("LevelLoosened"), "{output}");
    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
    assert_eq!(setting.sizes("orders-value").len(), if code == 0 { 2 } else { 1 });
}

#[tokio::test]
async fn hotfix_with_a_copy_for_its_base_loosens_nothing() {
    let setting = Setting::with_levels(&["NONE", "FULL"]).await;
    let copy = "mkdir .git/copy; git archive FULL | tar -x -C .git/copy; git checkout -q -b hotfix NONE";
    crate::fixture::shell::bash(&setting.workspace, copy, &[]).await.ok();
    setting.push_orders(B);

    setting.apply("--branch hotfix --against .git/copy", 0, "stays FULL").await;

    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
}

#[tokio::test]
async fn queued_jobs_loosen_break_and_tighten_in_order() {
    let setting = Setting::with_levels(&["BACKWARD"]).await;
    for level in ["NONE", "BACKWARD"] {
        setting.declare_level(Some(level));
        setting.push_orders(BROKEN);
    }
    setting.workspace.git("checkout --quiet HEAD~1");
    setting.apply_without_writes("--catch-up", 1, "stays BACKWARD").await;

    setting.job("", "", 0, "version 2").await;

    setting.job("git checkout -q master;", "", 0, "NONE to BACKWARD").await;
}

#[tokio::test]
async fn hotfix_may_loosen_the_level_until_main_moves_on() {
    let setting = Setting::with_levels(&["BACKWARD"]).await;
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.declare_level(Some("NONE"));
    setting.push_orders(A);
    setting.job("", "--branch hotfix", 0, "BACKWARD to NONE").await;

    let later = "git checkout -q master; GIT_COMMITTER_DATE=2099-01-01T00:00:00Z git commit -q --allow-empty -m later";
    setting.job(&format!("{later}; git push -q origin master;"), "", 0, "NONE to BACKWARD").await;

    setting.job("git checkout -q hotfix;", "--branch hotfix", 0, "stays BACKWARD").await;
}

#[tokio::test]
async fn repeated_job_of_main_keeps_the_level_of_a_newer_hotfix() {
    let setting = Setting::with_levels(&["BACKWARD"]).await;
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.declare_level(Some("FULL"));
    setting.push_orders(A);
    setting.job("", "--branch hotfix", 0, "BACKWARD to FULL").await;

    setting.job("git checkout -q master;", "--branch hotfix", 0, "stays FULL").await;
}
