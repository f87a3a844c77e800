//! What a pull request has passed without a warning, `apply` accepts.

use rstest::rstest;

use super::*;

const CHECK: &str = "check --against-git HEAD";

#[tokio::test]
async fn file_of_init_is_accepted_and_so_is_the_next_schema() {
    let setting = Setting::new().await;
    setting.workspace.write("schemas/Refund.avsc", record("Refund", A));
    setting.workspace.expect("init", 0, "Wrote").await;
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;

    setting.workspace.write(ORDERS, record("Order", A));

    setting.workspace.expect(CHECK, 0, "; 0 warnings").await;
    setting.workspace.commit();
    setting.apply("", 0, "Schema orders-value: registered").await;
}

#[rstest]
#[case::unnamed(&[("schemas/Refund.avsc", r#"{"type": "enum", "name": "R", "symbols": ["A"]}"#)], "nothing names its subject")]
#[case::second_registry(
    &[
        ("registrar.yaml", "include: [schemas]"),
        ("eu/registrar.yaml", "include: [.]\nregistryRef: {name: eu}"),
        ("eu/a-value.avsc", r#""int""#),
    ],
    "several registries"
)]
#[tokio::test]
async fn refusal_is_a_warning_in_the_pull_request(#[case] files: &[(&str, &str)], #[case] reason: &str) {
    let setting = Setting::with_history(&[A]).await;
    files.iter().for_each(|(name, text)| setting.workspace.write(name, text));

    setting.workspace.expect(CHECK, 0, reason).await;
    setting.workspace.expect(&format!("plan {}", flags(&setting.fake.url())), 3, reason).await;
    setting.workspace.commit();
    setting.apply_without_writes("", 2, reason).await;
}

#[tokio::test]
async fn printed_override_is_complete() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write(ORDERS, record("Order", "id:int"));
    let output = setting
        .workspace
        .expect(&format!("{CHECK} --verbose"), 1, r#"under "rules:""#)
        .await
        .replace("WHY THIS IS SAFE", "unused");
    let line = |start| output.lines().find(|line| line.trim().starts_with(start)).expect(start);

    let only_override = format!("overrides:\n{}\n", line("- {subject"));
    setting.workspace.write("registrar.yaml", &only_override);
    setting.workspace.expect(CHECK, 0, "apply would refuse this override").await;
    setting.workspace.expect(&format!("plan {}", flags(&setting.fake.url())), 3, "apply would refuse").await;

    let rule = line("- {files").replace("LEVEL_IN_THE_REGISTRY", "BACKWARD");
    setting.workspace.write("registrar.yaml", format!("{only_override}rules:\n{rule}\n"));
    assert!(!setting.workspace.expect(CHECK, 0, "1 changed").await.contains("would refuse"));
    setting.workspace.commit();
    setting.apply("", 0, "version 2").await;
}
