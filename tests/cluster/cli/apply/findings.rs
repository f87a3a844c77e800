//! The findings that need a registry say what is wrong, and what to do.

use rstest::rstest;
use test_support::changes::proto;
use test_support::fake::Difference;
use test_support::harness::workspace::manifest;

use super::*;

#[rstest]
#[case::inherited("BACKWARD", "at BACKWARD, which it only inherits so far")]
#[case::looser("NONE", "to NONE, which accepts changes that BACKWARD rejects")]
#[tokio::test]
async fn plan_says_what_a_level_changes(
    #[values("Schema", "SubjectConfig")] kind: &str,
    #[case] level: &str,
    #[case] expected: &str,
) {
    let (setting, field) = (Setting::new().await, format!("compatibility: {level}"));
    setting.register("orders", "Order", A);
    let declaration = match kind {
        "Schema" => manifest("orders", &field, &record("Order", A)),
        _ => resource(kind, "orders", &field),
    };
    setting.workspace.write("a.yaml", declaration);

    setting.plan("", 3, expected).await;
}

#[tokio::test]
async fn rejection_without_a_reason_shows_the_rename() {
    let setting = Setting::on(Flavour::Apicurio).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    let commit = |name: &str| {
        setting.workspace.write("schemas/m-value.proto", proto(3, &format!("string {name} = 1;")));
        setting.workspace.commit();
    };
    commit("user_name");
    setting.apply("--new-registry", 0, "registered").await;
    commit("username");
    setting.fake.judge(|_| vec![Difference::Words("a field has another name".to_owned())]);

    let output = setting.plan("--against-git HEAD~1", 1, r#"was renamed from "user_name""#).await;

    assert!(output.contains("keep the old name"), "{output}");
}
