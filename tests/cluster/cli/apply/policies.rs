//! `plan` and `apply` follow policies. Where the registry has no previous version, git's stands in.

use reqwest::Method;
use rstest::rstest;

use super::*;
use crate::fixture::plain::Plain;
use crate::fixture::registries::shared_registry;

const POLICIES: &str = "policies: [{name: house, enforcement: Block, fieldNames: snake_case}]";

#[rstest]
#[case::project("registrar.yaml", format!("include: [schemas]\n{POLICIES}"))]
#[case::registry_resource("registry.yaml", resource("SchemaRegistry", "default", &format!("urls: ['http://a'], {POLICIES}")))]
#[tokio::test]
async fn only_a_new_violation_is_rejected(#[case] file: &str, #[case] text: String) {
    let setting = Setting::with_history(&["userId:int"]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.workspace.write(file, text);
    setting.commit_orders("userId:int total:int=0");
    setting.apply("", 0, "registered").await;

    setting.commit_orders("userId:int total:int=0 zipCode:int=0");
    let line = "orders-value.avsc:4:3: error[PolicyViolation]";
    setting.workspace.expect(&setting.exact_line("").replace("apply", "plan"), 1, line).await;
    setting.apply_without_writes("", 1, line).await;
}

#[tokio::test]
async fn new_registry_gets_the_old_violations_but_no_new_one() {
    let setting = Setting::new().await;
    setting.commit_orders("userId:int");
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{POLICIES}"));
    setting.workspace.commit();
    setting.workspace.write("schemas/users-value.avsc", record("User", "lastName:int"));
    setting.workspace.commit();
    let plan = setting.exact_line("--against-git HEAD~1").replace("apply", "plan");

    for line in [plan, setting.line("--new-registry")] {
        let output = setting.workspace.expect(&line, 1, "User.lastName").await;
        assert_eq!(output.matches("error[PolicyViolation]").count(), 1, "{output}");
    }
    assert_eq!(writes(&setting.fake), [""; 0]);

    setting.workspace.remove("schemas/users-value.avsc");
    setting.workspace.commit();
    let output = setting.apply("--new-registry", 0, "1 new").await;
    assert!(output.contains("warning[PolicyViolation]") && output.contains("Order.userId"), "{output}");
}

#[tokio::test]
async fn rejected_schema_is_not_registered_by_the_next_commit() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{POLICIES}"));
    setting.workspace.write("schemas/users-value.avsc", record("User", "lastName:int"));

    for _ in 0..2 {
        setting.workspace.commit();
        setting.apply_without_writes("--new-registry", 1, "error[PolicyViolation]").await;
    }

    let plan = setting.exact_line("--against-git HEAD").replace("apply", "plan");
    setting.workspace.expect(&plan, 3, "an operator with this policy would reject it").await;
    setting.apply("--new-registry --against-git HEAD", 0, "1 new").await;
}

#[tokio::test]
async fn soft_deleted_subject_of_apicurio_is_compared() {
    let (apicurio, workspace) = (Plain::new(&shared_registry().await.url()), Workspace::new());
    let subject = "policy-disabled-value";
    for fields in ["id:int a:int=0", "id:int"] {
        apicurio.register(subject, "AVRO", &record("Order", fields)).await.ok();
    }
    apicurio.send(Method::DELETE, &format!("/subjects/{subject}"), None).await.ok();
    workspace.write(
        "registrar.yaml",
        "include: [.]\npolicies: [{name: house, enforcement: Block, minimumLevel: FULL_TRANSITIVE}]",
    );
    let check = format!("check --registry {}", apicurio.url());

    for (fields, code, part) in
        [("id:int a:boolean=true", 1, "the soft-deleted version 1"), ("id:int b:int=0", 0, "1 new")]
    {
        workspace.write(&format!("{subject}.avsc"), record("Order", fields));
        workspace.expect(&check, code, part).await;
    }
}
