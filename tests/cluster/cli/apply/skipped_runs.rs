//! `apply` continues after runs that were skipped, and after a hotfix.

use rstest::rstest;

use super::*;

const USERS: &str = "schemas/users-value.avsc";

/// The commit that adds a subject is not applied, and neither are the two after it.
async fn behind() -> Setting {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    setting.commit_orders(B);
    setting.commit_orders(C);
    setting
}

#[tokio::test]
async fn message_names_the_commit_to_continue_from() {
    let setting = behind().await;
    let output = setting.workspace.pipe(&setting.line("--against-git HEAD~1"), "").await;
    let advice = output.stderr.split("continue with ").nth(1).expect(&output.stderr).lines().next().unwrap();
    setting.apply(advice, 0, "1 new, 1 changed").await;
}

#[tokio::test]
async fn catch_up_finds_that_commit_itself() {
    behind().await.apply("--catch-up", 0, "1 new, 1 changed").await;
}

#[rstest]
#[tokio::test]
async fn catch_up_stops_at_a_text_from_a_later_commit(#[values(B, C)] later: &str) {
    let setting = behind().await;
    setting.register("orders-value", "Order", later);
    setting.apply_without_writes("--catch-up", 2, r#"a later commit's text of "orders-value""#).await;
}

#[rstest]
#[tokio::test]
async fn first_run_beside_other_subjects_is_named_first(#[values("", "--catch-up")] flag: &str) {
    let mut setting = behind().await;
    setting.fake = registry(Flavour::Confluent).await;
    setting.register("other-value", "Other", A);
    setting.apply_without_writes(flag, 2, "schema-registrar: if this is the first run").await;
}

#[rstest]
#[tokio::test]
async fn empty_revision_means_none(#[values("", "0000000000000000000000000000000000000000")] revision: &str) {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.apply(&format!("--against-git={revision} --catch-up"), 0, "1 changed").await;
}

#[tokio::test]
async fn subject_that_was_taken_back_before_any_run_is_new_when_it_returns() {
    let setting = behind().await;
    setting.workspace.remove(USERS);
    setting.workspace.commit();
    setting.apply("", 0, "1 changed").await;
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    setting.apply("--against-git HEAD~1", 0, "1 new").await;
}

#[tokio::test]
async fn applied_hotfix_is_ours_but_is_not_rolled_back() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("checkout --quiet -b hotfix");
    setting.commit_orders(B);
    setting.apply("", 0, "1 changed").await;
    setting.workspace.git("checkout --quiet master");
    setting.workspace.commit();
    setting.apply_without_writes("--against-git hotfix", 1, "cherry-pick").await;

    setting.commit_orders(C);

    assert!(!setting.apply("--against-git hotfix", 0, "registered").await.contains("another branch"));
    assert_eq!(setting.sizes("orders-value"), [1, 2, 3]);
}

#[tokio::test]
async fn edit_that_drops_a_hotfix_gets_a_warning() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("checkout --quiet -b hotfix");
    setting.commit_orders(B);
    setting.apply("", 0, "1 changed").await;
    setting.workspace.git("checkout --quiet master");
    setting.commit_orders("id:string other:string=\"\"");

    setting.apply("--against-git hotfix", 0, r#"lacks or changes field "b""#).await;
}

#[tokio::test]
async fn unmerged_hotfix_is_one_warning_until_it_is_dropped_and_then_names_the_merge() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nreadyWhen: Registered");
    setting.workspace.commit();
    setting.workspace.git("checkout --quiet -b hotfix");
    setting.commit_orders(B);
    setting.apply("", 0, "1 changed").await;
    setting.workspace.git("checkout --quiet master");
    setting.workspace.commit();

    let output = setting.apply_without_writes("--against-git hotfix", 0, "; 1 warning.").await;
    assert!(!output.contains("the new one"), "{output}");

    setting.commit_orders("id:string other:int=0");
    setting.apply_without_writes("--against-git HEAD~1", 1, "if it lacks a hotfix, merge that").await;
    setting.apply("--against-git hotfix", 0, "; 2 warnings.").await;
}

#[tokio::test]
async fn hotfix_of_an_old_commit_does_not_take_a_shared_type_back() {
    let setting = Setting::new().await;
    let commit = |path: &str, name: &str, fields: &str| {
        setting.workspace.write(path, record(name, fields));
        setting.workspace.commit();
    };
    setting.workspace.write("registrar.yaml", REFERENCES);
    setting.workspace.write(ORDERS, record("Order", "total:Money"));
    setting.workspace.write(USERS, record("User", A));
    commit("schemas/Money.avsc", "Money", A);
    setting.apply("--new-registry", 0, "3 new").await;
    commit("schemas/Money.avsc", "Money", B);
    setting.apply("", 0, "2 changed").await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    commit(USERS, "User", B);

    setting.apply("--against-git master", 0, "1 changed").await;

    assert_eq!(setting.sizes("orders-value").len(), 2);
}

#[rstest::rstest]
#[case::file(ORDERS, "set readyWhen: Registered in registrar.yaml")]
#[case::manifest("schemas/orders.yaml", "set spec.readyWhen: Registered")]
#[tokio::test]
async fn strict_revert_on_karapace_names_the_place_for_the_setting(#[case] path: &str, #[case] advice: &str) {
    let setting = Setting::on(Flavour::Karapace).await;
    if path == ORDERS {
        setting.workspace.write("registrar.yaml", "include: [schemas]\nreadyWhen: Latest");
    }
    for (fields, code, part) in [(A, 0, "1 new"), (B, 0, "1 changed"), (A, 1, advice)] {
        let text = record("Order", fields);
        let manifest = test_support::harness::workspace::manifest("orders", "readyWhen: Latest", &text);
        setting.workspace.write(path, if path == ORDERS { text } else { manifest });
        setting.workspace.commit();
        setting.apply("--new-registry", code, part).await;
    }
}

#[tokio::test]
async fn hotfix_of_an_old_commit_does_not_replace_the_default_branch() {
    let setting = Setting::with_history(&[A, B]).await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.commit_orders("id:string fix:int=0");
    setting.apply_without_writes("--against-git master", 1, "NotAdopted").await;
}

#[tokio::test]
async fn late_hotfix_is_not_adopted_after_the_default_branch() {
    let setting = Setting::with_history(&[A, C]).await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.workspace.write("registrar.yaml", "include: [schemas]\nadoption: Update");
    setting.commit_orders(B);
    setting.apply_without_writes("--against-git master", 1, "NotAdopted").await;
}

#[tokio::test]
async fn level_of_a_hotfix_is_loosened_only_by_an_edit() {
    let setting = Setting::with_history(&[A]).await;
    let commit_level = |level: &str| {
        setting.workspace.write("registrar.yaml", format!("include: [schemas]\ncompatibility: {level}"));
        setting.workspace.commit();
    };
    commit_level("BACKWARD");
    setting.workspace.git("checkout --quiet -b hotfix");
    commit_level("FULL");
    setting.apply("", 0, "1 changed").await;
    setting.workspace.git("checkout --quiet master");
    setting.workspace.commit();
    setting.apply_without_writes("--against-git hotfix", 0, "stays FULL").await;

    commit_level("FORWARD");

    setting.apply("--against-git hotfix", 0, "1 changed").await;
}

#[tokio::test]
async fn catch_up_does_not_overrule_the_named_revision() {
    behind().await.apply_without_writes("--catch-up --against-git HEAD~1", 2, "the registry has lost data").await;
}

#[tokio::test]
async fn catch_up_says_how_far_back_it_went() {
    let warning = "assumed that the last 3 commits were never applied here";
    let setting = behind().await;
    assert!(setting.apply("--catch-up", 0, warning).await.contains("warning: "));

    setting.workspace.write("schemas/more-value.avsc", record("More", A));
    setting.workspace.commit();
    assert!(!setting.apply("--catch-up", 0, "1 new").await.contains("warning: "));
}

#[rstest]
#[tokio::test]
async fn file_that_moved_away_from_its_rule_is_not_registered(#[values(0, 2)] later_commits: usize) {
    let setting = Setting::new().await;
    let project = |files: &str| {
        format!("include: [schemas]\nsubject: '{{default}}'\nrules: [{{files: {files}, subject: orders-value}}]")
    };
    setting.workspace.write("registrar.yaml", project("schemas/order.avsc"));
    setting.workspace.write("schemas/order.avsc", record("Order", A));
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "1 new").await;
    setting.workspace.git("mv schemas/order.avsc schemas/purchase.avsc");
    (0..=later_commits).for_each(|_| setting.workspace.commit());

    setting.apply_without_writes("", 1, r#"away from the rule for "schemas/order.avsc""#).await;

    setting.workspace.write("registrar.yaml", project("schemas/purchase.avsc"));
    setting.workspace.commit();
    setting.apply("", 0, "1 unchanged").await;
}
