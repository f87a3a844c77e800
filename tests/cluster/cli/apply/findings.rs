//! The findings that need a registry say what is wrong, and what to do.

use rstest::rstest;
use serde_json::json;
use test_support::changes::{object, proto};
use test_support::fake::{Answer, Difference, Fault};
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

/// Each version passes BACKWARD, but the last cannot read the first.
const BROKEN_HISTORY: [&str; 3] = ["id:string n:int=0", "id:string", "id:string n:string=\"\""];

#[rstest]
#[case::pattern("SchemaRegistry", "urls: ['http://a'], levels: [{subjects: ['cdc.*'], compatibility: LEVEL}]")]
#[case::global("SchemaRegistry", "urls: ['http://a'], global: {compatibility: LEVEL}")]
#[case::config("SubjectConfig", "subject: cdc.orders, compatibility: LEVEL")]
#[case::schema("Schema", "subject: cdc.orders, compatibility: LEVEL, schema: 'TEXT'")]
#[tokio::test]
async fn plan_warns_of_a_level_that_the_history_fails(#[case] kind: &str, #[case] spec: &str) {
    let setting = Setting::new().await;
    BROKEN_HISTORY.iter().for_each(|fields| setting.register("cdc.orders", "Order", fields));
    let declare = |level: &str| {
        let spec = spec.replace("LEVEL", level).replace("TEXT", &record("Order", BROKEN_HISTORY[2]));
        setting.workspace.write("a.yaml", resource(kind, "default", &spec));
    };
    declare("BACKWARD_TRANSITIVE");

    let output =
        setting.plan("", 3, r#"BACKWARD_TRANSITIVE will reject the next change of subject "cdc.orders""#).await;

    assert!(output.contains("declare BACKWARD for this subject"), "{output}");
    declare("BACKWARD");
    setting.plan("", if spec.contains("global") { 0 } else { 3 }, "0 warnings").await;
    declare("BACKWARD_TRANSITIVE");
    setting.fake.behind("DELETE", "/subjects/cdc.orders/versions/1", Value::Null);
    setting.plan("", 3, "0 warnings").await;
}

#[tokio::test]
async fn plan_says_that_it_cannot_read_the_history_for_a_new_level() {
    let setting = Setting::new().await;
    BROKEN_HISTORY.iter().for_each(|fields| setting.register("cdc.orders", "Order", fields));
    let spec = "urls: ['http://a'], levels: [{subjects: ['cdc.*'], compatibility: BACKWARD_TRANSITIVE}]";
    setting.workspace.write("a.yaml", resource("SchemaRegistry", "default", spec));
    setting.fake.fail(
        "GET /subjects/{}/versions",
        usize::MAX,
        Fault::Reply(Answer::text(500, "text/plain", "Internal Server Error")),
    );

    setting.plan("", 3, r#"may reject the next change of subject "cdc.orders", whose history is unknown"#).await;
}

#[tokio::test]
async fn revert_of_a_dropped_field_names_the_producers_that_keep_dropping_it() {
    let setting = Setting::with_history(&["id:string total:int", "id:string"]).await;
    let id = setting.fake.backup().live("orders-value").next().expect("a version").id;
    setting.commit_orders("id:string total:int");

    let cause =
        "keep writing the reverted version; build them from this text, and give them its id: in Java use.schema.id";
    setting.workspace.expect("check --against-git HEAD~1", 0, cause).await;
    setting.apply("", 0, &format!("{cause}={id}")).await;
}

#[tokio::test]
async fn error_of_the_registry_shows_our_own_finding() {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    let commit = |values: Value| {
        let text = object(json!({"size": {"enum": values}}), json!({}));
        setting.workspace.write("schemas/m-value.jsonschema", text);
        setting.workspace.commit();
    };
    commit(json!([1, 2]));
    setting.apply("--new-registry", 0, "registered").await;
    commit(json!([1]));
    setting.fake.fail(
        "compatibility",
        usize::MAX,
        Fault::Reply(Answer::text(500, "text/plain", "Internal Server Error")),
    );

    setting.plan("--against-git HEAD~1", 2, r#"finds: property "size""#).await;
}
