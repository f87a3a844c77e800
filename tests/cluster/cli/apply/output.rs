//! The report says what this change did.

use super::*;

#[tokio::test]
async fn old_warning_is_only_counted() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nrules: [{files: gone.avsc, subject: gone}]\n");
    let commands = ["check --against-git HEAD".to_owned(), setting.line("")];
    for command in &commands {
        setting.workspace.expect(command, 0, "warning[UnusedRule]").await;
    }
    setting.workspace.commit();
    setting.workspace.write(ORDERS, record("Order", B));

    for command in &commands {
        let output = setting.workspace.expect(command, 0, "from before this change: 1 UnusedRule").await;
        assert!(!output.contains("warning[UnusedRule]"), "{output}");
        setting.workspace.expect(&format!("{command} --fail-on UnusedRule"), 1, "warning[UnusedRule]").await;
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
