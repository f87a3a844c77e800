//! The rules for tables run only where a policy or `--fail-on` names them, and let a revert pass.

use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::committed;

const ORDERS: &str = "orders-value.avsc";
const CHECK: &str = "check --against-git HEAD";
const POLICY: &str = "policies: [{name: lakehouse, enforcement: Block, failOn: [BreaksTable]}]\n";

fn edit(workspace: &Workspace, fields: &str) {
    workspace.write(ORDERS, record("Order", fields));
}

fn with_history(project: &str, versions: &[&str]) -> Workspace {
    let workspace = committed(&[("registrar.yaml", project)]);
    for fields in versions {
        edit(&workspace, fields);
        workspace.commit();
    }
    workspace
}

#[tokio::test]
async fn policy_rejects_the_change_at_its_line_and_audit_counts_its_subject() {
    let workspace = with_history(POLICY, &["id:string total:int"]);
    edit(&workspace, "id:string total:long");
    workspace.expect(CHECK, 0, "1 changed; 0 warnings").await;

    edit(&workspace, "id:string total:double");
    let error =
        r#"orders-value.avsc:3:3: error[PolicyViolation]: policy "lakehouse", rule BreaksTable: column "total""#;
    let output = workspace.expect(&format!("{CHECK} --fail-on BreaksTable"), 1, error).await;
    assert!(output.contains("help: keep it as int") && output.matches("19.99").count() == 1, "{output}");

    workspace.commit();
    edit(&workspace, "id:string total:double note:int=0");
    workspace.expect(CHECK, 0, "1 changed; 0 warnings").await;
    let counted = &workspace.report("audit").await["rules"][0];
    assert_eq!(json!([counted["rule"], counted["subjects"]]), json!(["BreaksTable", 1]));
}

#[tokio::test]
async fn flag_computes_only_the_codes_that_it_names() {
    let workspace = with_history("include: [.]", &["id:string total:int count:int"]);
    edit(&workspace, "id:string total:double count:long");

    for flag in ["", " --fail-on advice"] {
        let report = workspace.report(&format!("{CHECK}{flag}")).await.to_string();
        assert!(!report.contains("sink"), "{report}");
    }
    let warning = r#"error[ColumnWidened]: column "count" is int"#;
    let output = workspace.expect(&format!("{CHECK} --fail-on ColumnWidened"), 1, warning).await;
    assert!(!output.contains("BreaksTable"), "{output}");
}

#[rstest::rstest]
#[case::policy(POLICY, "")]
#[case::flag("include: [.]", " --fail-on BreaksTable")]
#[tokio::test]
async fn revert_only_warns(#[case] project: &str, #[case] flag: &str) {
    let workspace = with_history(project, &["id:string note:int=0", "id:string note:int=0 total:int=0"]);

    edit(&workspace, "id:string note:int=0");
    workspace.expect(&format!("{CHECK}{flag}"), 0, "this returns to a live version").await;
    edit(&workspace, "id:string total:int=0");
    workspace.expect(&format!("{CHECK}{flag}"), 1, r#"column "note" is removed"#).await;
}

#[tokio::test]
async fn version_that_only_the_registry_has_counts_too() {
    let (workspace, fake) = (with_history("include: [.]", &["id:string"]), Fake::start(Flavour::Confluent).await);
    for fields in ["id:string total:int=0", "id:string"] {
        fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": record("Order", fields)}));
    }
    edit(&workspace, "id:string total:double=0");
    let line = format!("check --registry {} --timeout 120", fake.url());

    workspace.expect(&line, 0, "0 warnings").await;
    let output =
        workspace.expect(&format!("{line} --fail-on BreaksTable"), 1, "is int in version 1, and now double").await;
    assert!(output.matches("error[BreaksTable]").count() == 1 && output.contains("choose another name"), "{output}");
}

#[tokio::test]
async fn apply_with_the_flag_writes_nothing() {
    let workspace = with_history("include: [.]", &["total:int", "total:double"]);
    let fake = Fake::start(Flavour::Confluent).await;
    fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": record("Order", "total:int")}));

    let line = format!("apply . --registry {} --timeout 120 --catch-up --fail-on BreaksTable", fake.url());
    workspace.expect(&line, 1, "error[BreaksTable]").await;

    assert!(!fake.log().iter().any(|logged| logged.request.is_write()));
}

#[tokio::test]
async fn many_warnings_of_a_policy_do_not_displace_the_finding_of_the_flag() {
    let workspace = with_history("policies: [{name: names, fieldNames: snake_case}]", &["total:int"]);
    edit(&workspace, &(String::from_iter((0..60).map(|number| format!("newField{number}:int=0 "))) + "total:double"));
    workspace.expect(&format!("{CHECK} --fail-on BreaksTable"), 1, "error[BreaksTable]").await;
}

#[tokio::test]
async fn key_is_not_judged() {
    let workspace = committed(&[("registrar.yaml", POLICY), ("orders-key.avsc", r#""int""#)]);
    workspace.write("orders-key.avsc", r#""double""#);
    let output = workspace.expect(CHECK, 1, "error[KeySchemaChanged]").await;
    assert!(!output.contains("policy"), "{output}");
}
