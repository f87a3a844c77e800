//! `--disposable`, `driftPolicy` and `adoption` let `apply` work beside versions that are not in its history.

use rstest::rstest;

use super::*;

const MONEY: &str = "schemas/Money.avsc";
const VARIANT: &str = "id:string b:int=0 other:int=0";

#[tokio::test]
async fn laptop_switches_between_branches_with_references() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", REFERENCES);
    let commit = |money, order| {
        setting.workspace.write(MONEY, record("Money", money));
        setting.commit_orders(order);
    };
    commit("cents:long", "total:Money");
    setting.apply("schemas --disposable", 0, "2 new").await;
    setting.workspace.git("checkout --quiet -b feature");
    commit("cents:long unit:int=0", "total:Money");
    setting.apply("schemas --disposable", 0, "2 changed").await;

    setting.workspace.git("checkout --quiet master");
    setting.apply_without_writes("schemas --disposable --verbose", 0, "Money.avsc: unchanged: version 1").await;
    commit("cents:long", "total:Money note:int=0");
    setting.apply("schemas --disposable", 0, "orders-value: registered: version 3").await;
    assert_eq!(
        setting
            .fake
            .backup()
            .live("orders-value")
            .last()
            .map(|entry| serde_json::json!(entry.references)[0]["version"].clone()),
        Some(1.into())
    );

    setting.workspace.git("checkout --quiet feature");
    setting.apply_without_writes("schemas --disposable --verbose", 0, "orders-value: unchanged: version 2").await;
    commit("cents:long unit:int=0", "total:Money required:int");
    setting.apply_without_writes("schemas --disposable", 1, "not BACKWARD").await;
}

async fn with_variant(keys: &str) -> Setting {
    let setting = Setting::with_history(&[A, B]).await;
    setting.register("orders-value", "Order", VARIANT);
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{keys}\n"));
    setting.workspace.commit();
    setting
}

#[tokio::test]
async fn ignore_leaves_an_untouched_file_alone_and_writes_the_rest() {
    let setting = with_variant("driftPolicy: Ignore").await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.workspace.commit();
    setting.apply("", 0, "1 new, 1 unchanged").await;
}

#[rstest]
#[case::new_text("driftPolicy: Ignore", C, 1, "NotAdopted")]
#[case::revert("driftPolicy: Ignore\nadoption: Update", A, 1, "NotLatest")]
#[case::adopted("adoption: Update", C, 0, "version 4")]
#[tokio::test]
async fn edit_is_written_or_fails_the_run(
    #[case] keys: &str,
    #[case] text: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let setting = with_variant(keys).await;
    setting.commit_orders(text);
    setting.apply("", code, part).await;
}

#[rstest]
#[case::ignore("driftPolicy: Ignore", B)]
#[case::update("adoption: Update", C)]
#[tokio::test]
async fn neither_key_lets_an_old_job_loosen_a_level(#[case] key: &str, #[case] text: &str) {
    let setting = with_variant(&format!("compatibility: BACKWARD\n{key}")).await;
    setting.commit_orders(text);
    setting.fake.behind("PUT", "/config/orders-value", serde_json::json!({"compatibility": "FULL"}));
    setting.apply_without_writes("", 1, "would loosen its level from FULL to BACKWARD").await;
}

#[rstest::rstest]
#[case::never_adopted(false, "NotAdopted")]
#[case::after_another_clients_version(true, "version 2")]
#[tokio::test]
async fn plan_promises_no_version_that_the_operator_would_refuse(#[case] was_applied: bool, #[case] cause: &str) {
    let setting = Setting::with_history(if was_applied { &[A] } else { &[] }).await;
    setting.register("orders-value", "Order", "id:string theirs:int=0");
    setting.commit_orders(B);
    setting.workspace.commit();

    let output = setting.plan("--against-git HEAD", 1, cause).await;

    assert!(!output.contains("would register"), "{output}");
}
