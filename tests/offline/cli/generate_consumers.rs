//! `registrar.yaml` lists the schema files of applications: `generate` writes their consumers, and `check` reads them.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, record};

use super::repository::{CHECK, avro, committed, resource};

const MONEY_PROTO: &str = "syntax = \"proto3\";\npackage shop;\nmessage Money { int64 cents = 1; }\n";
const ORDER_PROTO: &str =
    "syntax = \"proto3\";\npackage shop;\nimport \"shop/money.proto\";\nmessage Order { Money total = 1; }\n";
const MONEY_JSON: &str = r#"{"$schema": "http://json-schema.org/draft-07/schema#", "type": "integer"}"#;
const ORDER_JSON: &str =
    r#"{"$schema": "http://json-schema.org/draft-07/schema#", "properties": {"total": {"$ref": "money.json"}}}"#;
const ORDER_IDL: &str = "protocol Shop { record Money { long cents; } record Order { Money total; } }";

fn workspace(project: &str, files: &[(&str, &str)]) -> Workspace {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", format!("output: out\nconsumers:\n{project}\n"));
    files.iter().for_each(|(name, text)| workspace.write(name, text));
    workspace
}

fn spec(workspace: &Workspace, file: &str) -> Value {
    serde_saphyr::from_str::<Value>(&workspace.read(file)).expect("it is YAML")["spec"].take()
}

#[rstest]
#[case::avro("order.avsc", avro("total:Money"), "money.avsc", record("Money", "cents:long"), "Money")]
#[case::protobuf("shop/order.proto", ORDER_PROTO.into(), "shop/money.proto", MONEY_PROTO.into(), "shop/money.proto")]
#[case::json("order.json", ORDER_JSON.into(), "money.json", MONEY_JSON.into(), "money.json")]
#[tokio::test]
async fn consumer_gets_its_own_copy_of_each_file_that_it_uses(
    #[case] file: &str,
    #[case] text: String,
    #[case] used: &str,
    #[case] used_text: String,
    #[case] name: &str,
) {
    let entry = format!("- {{file: billing/{file}, subject: orders-value, enforcement: Block, contact: '#billing'}}");
    let of_another_team = used_text.replace("cents", "units").replace("integer", "string");
    let (own_file, own_copy) = (format!("billing/{file}"), format!("billing/{used}"));
    let workspace = workspace(&entry, &[(&own_file, &text), (&own_copy, &used_text), (used, &of_another_team)]);

    workspace.expect("generate", 0, "Resources up to date: 1.").await;

    let spec = spec(&workspace, "out/consumer_orders-value.yaml");
    assert_eq!((&spec["schema"], &spec["imports"]), (&json!(text), &json!([{"name": name, "schema": used_text}])));
    assert_eq!([&spec["enforcement"], &spec["contact"]], ["Block", "#billing"]);
    workspace.expect("generate --check", 0, "Resources up to date: 1.").await;
    workspace.expect("check out", 0, "").await;
}

#[tokio::test]
async fn idl_file_with_several_records_needs_the_name_of_one() {
    let entry = |more: &str| format!("- {{file: shop.avdl, subject: orders-value{more}}}");
    workspace(&entry(""), &[("shop.avdl", ORDER_IDL)]).expect("generate", 2, "set record under consumers").await;
    let named = workspace(&entry(", record: Order"), &[("shop.avdl", ORDER_IDL)]);
    named.expect("generate", 0, "written").await;
    assert!(spec(&named, "out/consumer_orders-value.yaml")["schema"].as_str().unwrap().contains("cents"));
}

#[rstest]
#[case::missing_file("- {file: typo.avsc, subject: a}", "typo.avsc: no such file")]
#[case::missing_import("- {file: order.avsc, subject: a}", "Money")]
#[case::same_name(
    "- {file: order.avsc, subject: a}\n- {file: order.avsc, subject: a}",
    "two consumers are named \"a\""
)]
#[case::path_as_name("- {file: order.avsc, subject: a, name: ../a}", "is not a valid name")]
#[case::misspelt_pods("- {file: plain.avsc, subject: a, pods: {selector: {}, curent: {}}}", "curent")]
#[tokio::test]
async fn faulty_entry_is_an_error(#[case] entries: &str, #[case] message: &str) {
    let files = [("order.avsc", &*avro("total:Money")), ("plain.avsc", &*avro("id:string"))];
    workspace(entries, &files).expect("generate", 2, message).await;
}

#[tokio::test]
async fn check_holds_a_change_for_the_listed_consumers_of_every_project() {
    let project = |namespace: &str| {
        format!("namespace: {namespace}\nconsumers: [{{file: order.avsc, subject: orders-value, enforcement: Block}}]")
    };
    let workspace = committed(&[
        ("shop/orders.yaml", &resource("orders-value", r#"id:string user_id:string="""#)),
        ("analytics/registrar.yaml", &project("analytics")),
        ("analytics/order.avsc", &avro("id:string")),
        ("billing/registrar.yaml", &project("billing")),
        ("billing/order.avsc", &avro(r#"user_id:string="""#)),
    ]);

    workspace.write("shop/orders.yaml", resource("orders-value", "id:string buyerId:long=0"));

    workspace.expect(CHECK, 1, r#"consumer "billing/orders-value" reads field "user_id""#).await;
    workspace.write("billing/order.avsc", avro("id:string"));
    assert!(
        !workspace.expect(&format!("{CHECK} --fail-on FileSkipped"), 0, "1 changed").await.contains("warning[Breaks")
    );
}
