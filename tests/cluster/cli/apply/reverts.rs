//! `apply` and `check --registry` know a reverted version from another client's.

use test_support::fake::Flavour;
use test_support::harness::workspace::record;

use super::{A, B, Setting};

/// B was registered and reverted, and a rejected commit came in between. The registry cannot promote A.
async fn reverted() -> Setting {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    for (fields, flags, code, output) in [
        (A, "--new-registry", 0, "registered"),
        (B, "", 0, "registered"),
        ("id:int", "", 1, "not BACKWARD"),
        (A, "--verbose", 0, "unchanged: version 1, id 1"),
    ] {
        setting.commit_orders(fields);
        setting.apply(flags, code, output).await;
    }
    setting
}

#[rstest::rstest]
#[case::compatible("id:string c:int=0", 0, "would register")]
#[case::breaks_the_reverted_version(r#"id:string b:string="""#, 1, "version 2 was reverted in git")]
#[tokio::test]
async fn edit_after_a_revert_is_judged_against_the_reverted_version(
    #[case] fields: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let setting = reverted().await;

    setting.commit_orders(fields);

    let check = format!("check --against-git HEAD~1 --registry {}", setting.fake.url());
    setting.workspace.expect(&check, code, expected).await;
    setting.apply("", code, "").await;
}

#[tokio::test]
async fn reverted_file_does_not_stop_a_change_of_another_one() {
    let setting = reverted().await;

    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.workspace.commit();

    let check = format!("check --against-git HEAD~1 --registry {}", setting.fake.url());
    setting.workspace.expect(&check, 0, "1 new").await;
    setting.apply("", 0, "1 new").await;
}

#[tokio::test]
async fn version_of_another_client_fails_the_run_after_a_revert() {
    let setting = reverted().await;

    setting.register("orders-value", "Order", "id:string other:int=0");

    setting.apply_without_writes("", 1, "NotLatest").await;
}

#[tokio::test]
async fn new_level_at_an_earlier_version_is_not_reported_as_a_registration() {
    let setting = reverted().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL\n");
    setting.workspace.commit();

    setting.apply("", 0, "changed the level to FULL: version 1, id 1").await;

    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
}
