//! The report says what this change did.

use super::*;

#[tokio::test]
async fn old_warning_is_only_counted() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nrules: [{files: gone.avsc, subject: gone}]\n");
    setting.workspace.commit();
    let commands = ["check --against-git HEAD~1".to_owned(), setting.line("--against-git HEAD~1")];
    for command in &commands {
        setting.workspace.expect(command, 0, "warning[UnusedRule]").await;
    }
    setting.commit_orders(B);

    for command in &commands {
        let output = setting.workspace.expect(command, 0, "from before this change: 1 UnusedRule").await;
        assert!(!output.contains("warning[UnusedRule]"), "{output}");
        setting.workspace.expect(&format!("{command} --fail-on UnusedRule"), 1, "error[UnusedRule]").await;
    }
}

#[tokio::test]
async fn level_of_a_new_subject_and_a_changed_file_outside_include_are_named() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL\n");
    setting.workspace.write("other/users-value.avsc", record("User", A));
    setting.commit_orders(A);
    setting.workspace.expect(&format!("plan {}", flags(&setting.fake.url())), 3, "with the level FULL").await;
    setting.apply("--new-registry", 0, "id 1, level FULL").await;

    setting.workspace.write("other/users-value.avsc", record("User", B));
    setting.workspace.commit();
    setting.apply("", 0, "this file changed, but is not applied: it is outside include").await;

    setting.workspace.commit();
    setting.apply("", 0, "; 0 warnings").await;
}

#[tokio::test]
async fn message_about_a_plain_file_names_no_field_of_a_spec() {
    let setting = Setting::with_history(&[A]).await;
    setting.register("orders-value", "Order", B);
    let plan = format!("plan --against-git HEAD {}", flags(&setting.fake.url()));

    let output = setting.workspace.expect(&plan, 1, "in the file").await;

    assert!(!output.contains("spec."), "{output}");
}

#[rstest::rstest]
#[tokio::test]
async fn unchanged_schema_takes_no_line(#[values("", "-o github", "-o markdown")] format: &str) {
    let setting = Setting::new().await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "2 new").await;
    setting.commit_orders(B);

    assert!(!setting.apply(format, 0, "version 2").await.contains("users"));
    setting.apply("--verbose", 0, "users-value: unchanged: version 1").await;
}

#[tokio::test]
async fn message_names_nothing_of_a_cluster() {
    let setting = Setting::with_history(&[A]).await;
    setting.fake.behind("PUT", "/mode", serde_json::json!({"mode": "READONLY"}));
    setting.commit_orders(B);

    let output = setting.apply("", 1, "the registry is read-only").await;

    assert!(["\"default\"", "operator", "Ready"].iter().all(|word| !output.contains(word)), "{output}");
}

#[tokio::test]
async fn policy_of_the_project_is_written_before_the_version_and_reset_by_its_revert() {
    let setting = Setting::new().await;
    let commit = |project: &str, properties: &str| {
        setting.workspace.write("registrar.yaml", format!("include: [schemas]\ncompatibility: BACKWARD\n{project}"));
        setting
            .workspace
            .write("schemas/a-value.json", format!(r#"{{"type": "object", "properties": {{{properties}}}}}"#));
        setting.workspace.commit();
    };
    commit("", "");
    setting.apply("--new-registry", 0, "1 new").await;

    commit("compatibilityPolicy: LENIENT", r#""note": {"type": "string"}"#);
    assert!(setting.apply("", 0, "registered: version 2").await.contains("; 0 warnings"));
    assert_eq!(setting.fake.backup().configs["a-value"]["compatibilityPolicy"], "LENIENT");

    commit("", "");
    // The job of the revert was cancelled.
    setting.workspace.commit();
    setting.apply("", 0, "compatibilityPolicy -> inherited").await;
    assert_ne!(setting.fake.backup().configs["a-value"].get("compatibilityPolicy"), Some(&"LENIENT".into()));
}

#[tokio::test]
async fn debug_log_has_each_plan_and_request_but_no_password_or_text() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders("id:string private_field:int=0");
    let mut command = setting.workspace.command(&setting.line("--username ci"));
    command.env("SCHEMA_REGISTRAR_LOG", "schema_registrar=debug").env("SCHEMA_REGISTRAR_PASSWORD", "s3cret");
    setting.fake.clear_log();

    let log = test_support::harness::tools::run("schema-registrar", command, "").await.stderr;

    let has_line = |parts: [&str; 3]| log.lines().any(|line| parts.iter().all(|part| line.contains(part)));
    assert!(has_line(["plan: register", "rule=\"no_obstacle\"", "orders-value"]), "{log}");
    assert!(has_line(["registry call", "GET /subjects/", "orders-value"]), "{log}");
    assert_eq!(log.matches("registry call").count(), setting.fake.log().len(), "{log}");
    assert!(["s3cret", "Y2k6czNjcmV0", "private_field"].iter().all(|secret| !log.contains(secret)), "{log}");
}

#[tokio::test]
async fn retained_level_of_a_project_is_one_warning() {
    let setting = Setting::new().await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL");
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "2 new").await;
    setting.workspace.write("registrar.yaml", "include: [schemas]");
    setting.workspace.commit();

    setting.apply("", 0, "; 1 warning").await;
}

#[tokio::test]
async fn karapace_gets_no_hint_that_it_rejects() {
    let setting = Setting::on(Flavour::Karapace).await;
    let commit = |properties: &str| {
        setting.workspace.write("a-value.json", format!(r#"{{"type": "object", "properties": {{{properties}}}}}"#));
        setting.workspace.commit();
    };
    commit("");
    setting.apply("--new-registry", 0, "1 new").await;
    commit(r#""note": {"type": "string"}"#);

    assert!(!setting.apply("", 1, "Karapace accepts no new property").await.contains("without a type"));
}
