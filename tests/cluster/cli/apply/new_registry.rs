//! A registry that may have lost data gets no version without `--new-registry`.

use rstest::rstest;

use super::*;

const USERS: &str = "schemas/users-value.avsc";

#[tokio::test]
async fn empty_registry_needs_the_flag_which_is_harmless_later() {
    let setting = Setting::new().await;
    setting.commit_orders(A);

    setting.apply_without_writes("", 2, "the registry is empty; if it has lost data, restore that first").await;

    setting.apply("--new-registry", 0, "registered").await;
    setting.apply_without_writes("--new-registry", 0, "unchanged").await;
}

#[tokio::test]
async fn wipe_is_noticed_after_a_producer_has_registered_again() {
    let mut setting = Setting::with_history(&[A]).await;
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    setting.fake = registry(Flavour::Confluent).await;
    setting.register("other-value", "Other", A);

    setting.apply_without_writes("", 2, r#"lacks subject "orders-value", which commit "#).await;
}

#[tokio::test]
async fn subject_of_the_last_commit_is_new() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();

    setting.apply("", 0, "1 new").await;
}

#[tokio::test]
async fn subject_is_new_since_the_named_release() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("tag released");
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    setting.commit_orders(B);

    setting.apply_without_writes("--against-git HEAD~1", 2, "only if it never was, continue with --against-git").await;

    setting.apply("--against-git released", 0, "1 new, 1 changed").await;
}

#[tokio::test]
async fn shallow_clone_cannot_show_that_a_subject_is_new() {
    let mut setting = Setting::with_history(&[A]).await;
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    let clone = Workspace::new();
    clone.git(&format!("pull --quiet --depth=1 file://{}", setting.workspace.0.path().display()));
    let _origin = std::mem::replace(&mut setting.workspace, clone);

    setting.apply_without_writes("", 2, "this shallow clone lacks the earlier commits").await;
}

#[tokio::test]
async fn empty_context_counts_as_an_empty_registry() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nsubject: ':.eu:{stem}'\n");
    setting.workspace.commit();

    setting.apply_without_writes("", 2, r#"context ":.eu:" is empty"#).await;
}

#[rstest]
#[case::only_the_new_file_is_named(USERS, r#"lacks subject "orders-value""#)]
#[case::standard_input("-", "these files have no git history")]
#[case::ignored_directory("rendered", "these files have no git history")]
#[tokio::test]
async fn wipe_is_not_passed_for_a_part_of_the_repository(#[case] path: &str, #[case] message: &str) {
    let mut setting = Setting::with_history(&[A]).await;
    let rendered = test_support::harness::workspace::manifest("users-value", "schemaType: AVRO", &record("User", A));
    setting.workspace.write(".gitignore", "rendered\n");
    setting.workspace.write("rendered/users.yaml", &rendered);
    setting.workspace.write(USERS, record("User", A));
    setting.workspace.commit();
    setting.fake = registry(Flavour::Confluent).await;
    setting.register("other-value", "Other", A);

    let output = setting.workspace.pipe(&setting.line(path), if path == "-" { &rendered } else { "" }).await;

    assert!(output.code == 2 && output.stderr.contains(message), "{}{}", output.stdout, output.stderr);
}

#[tokio::test]
async fn a_rule_for_a_file_that_is_older_than_the_project_names_a_subject_only_from_its_commit_on() {
    let setting = Setting::new().await;
    for fields in [A, B] {
        setting.workspace.write("schemas/Order.avsc", record("Order", fields));
        setting.workspace.commit();
    }
    let commit_rules = |subjects: &[&str]| {
        let rules: Vec<_> =
            subjects.iter().map(|subject| format!("{{files: Order.avsc, subject: {subject}}}")).collect();
        setting.workspace.write("registrar.yaml", format!("include: [schemas]\nrules: [{}]", rules.join(", ")));
        setting.workspace.commit();
    };
    commit_rules(&["orders-value"]);
    setting.apply("--new-registry", 0, "registered").await;
    let before = setting.fake.backup();

    commit_rules(&["orders-value", "retries-value"]);
    setting.apply("", 0, "1 new").await;

    setting.workspace.commit();
    setting.fake.restore(before);
    setting.apply_without_writes("", 2, r#"lacks subject "retries-value""#).await;
}
