//! A text that was soft-deleted stays deleted until somebody asks for it.

use rstest::rstest;

use super::*;
use crate::fixture::shell::bash;

const WITH_REF: &str = "--applied-ref refs/applied/production";

/// The registry has lost version 2 of `orders-value` by a soft delete, and the next commit edits only `users-value`.
async fn after_an_unrelated_commit(flavour: Flavour, deleted: &str) -> Setting {
    let setting = Setting::with_ref(flavour).await;
    setting.push_orders(B);
    setting.job("", "", 0, "version 2").await;
    assert_eq!(setting.fake.behind("DELETE", &format!("/subjects/orders-value{deleted}"), Value::Null).status, 200);
    setting.workspace.write("users/users-value.avsc", record("User", B));
    setting.push_orders(B);
    setting
}

#[rstest]
#[case::version(Flavour::Confluent, "/versions/2", WITH_REF)]
#[case::subject(Flavour::Confluent, "", WITH_REF)]
#[case::on_karapace(Flavour::Karapace, "/versions/2", WITH_REF)]
#[case::catching_up(Flavour::Confluent, "/versions/2", "--catch-up")]
#[case::with_a_revision(Flavour::Confluent, "/versions/2", "--against-git HEAD~1")]
#[tokio::test]
async fn unchanged_file_fails_alone_and_the_printed_command_registers_it(
    #[case] flavour: Flavour,
    #[case] deleted: &str,
    #[case] flags: &str,
) {
    let setting = after_an_unrelated_commit(flavour, deleted).await;

    let output = setting.apply(flags, 1, "was deleted in the registry as version 2").await;

    assert!(!setting.sizes("orders-value").contains(&2) && setting.sizes("users-value") == [1, 2], "{output}");
    if flags == WITH_REF {
        setting.assert_recorded("HEAD").await;
    }
    let command = output.split_once("run: ").and_then(|(_, rest)| rest.lines().next()).unwrap();
    bash(&setting.workspace, command, &[]).await.ok();
    assert_eq!(setting.sizes("orders-value").last(), Some(&2));
    setting.apply_without_writes(flags, 0, "2 unchanged").await;
}

#[tokio::test]
async fn revert_ends_the_failure() {
    let setting = after_an_unrelated_commit(Flavour::Confluent, "/versions/2").await;
    setting.job("", "", 1, "revert its commit").await;
    setting.push_orders(A);

    setting.apply_without_writes(WITH_REF, 0, "2 unchanged").await;
}

#[tokio::test]
async fn disposable_registry_gets_the_text_again() {
    let setting = after_an_unrelated_commit(Flavour::Confluent, "/versions/2").await;
    setting.apply("--disposable", 0, "2 changed").await;
}

#[tokio::test]
async fn printed_command_keeps_the_flags_that_name_the_subject() {
    let setting = Setting::new().await;
    setting.workspace.write("production.yaml", "include: [schemas]\nsubject: 'production.{stem}'");
    setting.commit_orders(A);
    setting.apply("--config production.yaml --new-registry", 0, "1 new").await;
    setting.commit_orders(B);
    setting.apply("--config production.yaml", 0, "version 2").await;
    setting.fake.behind("DELETE", "/subjects/production.orders-value/versions/2", Value::Null);

    let output = setting.apply("--config=production.yaml --against-git HEAD --header Key=secret", 1, "run: ").await;

    let command = output.split_once("run: ").and_then(|(_, rest)| rest.lines().next()).unwrap();
    bash(&setting.workspace, command, &[]).await.ok();
    assert!(!output.contains("secret"), "{output}");
    assert_eq!((setting.sizes("production.orders-value"), setting.sizes("orders-value")), (vec![1, 2], vec![]));
}

#[rstest]
#[case::hotfix("--applied-ref refs/applied/production --branch hotfix")]
#[case::without_a_ref("--against-git HEAD~1 --branch hotfix")]
#[tokio::test]
async fn repeated_job_does_not_bring_its_text_back(#[case] flags: &str) {
    let setting = Setting::with_ref(Flavour::Confluent).await;
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.push_orders(B);
    setting.apply(flags, 0, "version 2").await;
    setting.fake.behind("DELETE", "/subjects/orders-value/versions/2", Value::Null);

    setting.apply_without_writes(flags, 1, "was deleted in the registry").await;

    let merge = "git checkout -q master; git merge -q --no-edit hotfix; git push -q origin master;";
    setting.job(merge, "", 1, "was deleted in the registry").await;
}

#[tokio::test]
async fn old_job_is_not_offered_a_reverted_text_and_a_new_commit_may_bring_it_back() {
    let setting = after_an_unrelated_commit(Flavour::Confluent, "/versions/2").await;
    setting.push_orders(A);
    setting.job("", "", 0, "").await;
    setting.workspace.git("checkout --quiet HEAD~1");

    let output = setting.apply_without_writes("--catch-up", 1, "so apply the newest commit").await;

    assert!(!output.contains("--adopt"), "{output}");
    setting.workspace.git("checkout --quiet master");
    setting.push_orders(B);
    setting.job("", "", 0, "registered").await;
}
