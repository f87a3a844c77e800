//! `lookup` with the files that an application's image has, in any environment.

use super::*;

const JAVA_STRING: &str = r#"{"type": "string", "avro.java.string": "String"}"#;

/// An Order with this definition of Money.
fn inlined_order(money: &str) -> String {
    record("Order", "total:Money").replace(r#""Money""#, money)
}

#[rstest]
#[tokio::test]
async fn shared_type_may_be_inlined_on_either_side(#[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour) {
    let (setting, _fake) = Setting::with_orders(flavour, &[], "total:Money").await;
    let inlined = setting.register("orders-value", &inlined_order(&record("Money", A)), json!([])).await;
    setting.register("money", &record("Money", B), json!([])).await;
    let referenced = setting.register("orders-value", &record("Order", "total:Money"), money(1, "money")).await;

    setting.workspace.write("schemas/Money.avsc", record("Money", A));
    let result = setting.result("schemas").await;
    assert_eq!((&result["id"], &result["equal"]), (&inlined, &json!(true)), "{result}");

    setting.workspace.write("schemas/Money.avsc", record("Money", C));
    setting.expect("schemas", 1, "has no version with this schema").await;

    setting.workspace.write(ORDERS, inlined_order(&record("Money", B)));
    assert_eq!(setting.result(ORDERS).await["id"], referenced);
}

#[tokio::test]
async fn version_that_java_registered_matches_until_there_is_an_equal_one() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    let of_java =
        setting.register("orders-value", &record("Order", A).replace(r#""string""#, JAVA_STRING), json!([])).await;
    setting.expect("schemas", 0, "differs in properties such as avro.java.string").await;
    assert_eq!(setting.result("schemas").await["id"], of_java);

    let own = setting.register("orders-value", &record("Order", A), json!([])).await;
    assert_eq!(setting.result("schemas").await["id"], own);
}

#[rstest]
#[case::misspelt_extension("t-value.avcs", &*record("T", A), "it looks like a schema")]
#[case::other_extension("T.avro", &*record("T", A), "it looks like a schema")]
#[case::not_recognised("t-value.json", r#"{"name": "T"}"#, "it is neither a schema")]
#[case::copy_of_a_nested_type("Money.avsc", &*record("Money", A), "nothing names its subject")]
#[tokio::test]
async fn file_that_cannot_be_placed_gets_a_warning(#[case] name: &str, #[case] text: &str, #[case] why: &str) {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    let order = inlined_order(&record("Money", A));
    setting.register("orders-value", &order, json!([])).await;
    setting.workspace.write(ORDERS, order);
    setting.workspace.write(&format!("schemas/{name}"), text);

    setting.expect("schemas", 0, &format!("warning: schemas/{name}: skipped: {why}")).await;
}

#[tokio::test]
async fn without_a_path_the_project_names_the_files() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    setting.expect("--wait 0", 2, "run lookup in a directory whose registrar.yaml has include").await;

    let consumers = "consumers: [{file: not-in-the-image.avsc, subject: carts-value}]";
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\noutput: manifests\n{consumers}\n"));
    setting.workspace.write("tests/other-value.avsc", record("Other", A));

    assert_eq!(setting.result("--wait 0").await["id"], 101);
}

#[tokio::test]
async fn context_has_its_own_id_in_a_file_of_the_same_name() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    setting.register(":.preview:other-value", &record("Other", A), json!([])).await;
    assert!(!setting.expect("schemas --context preview", 1, "has no versions").await.contains("default context"));
    let id = setting.register(":.preview:orders-value", &record("Order", B), json!([])).await;
    setting.workspace.write(ORDERS, record("Order", B));
    let output = setting.expect("schemas", 1, "has no version with this schema").await;
    assert!(!output.contains("context"), "an id of another context means another schema here: {output}");

    let mut lookup = setting.workspace.command(&setting.line("schemas --ids-to ids"));
    lookup.env("SCHEMA_REGISTRAR_CONTEXT", ".preview");
    test_support::harness::tools::run("lookup", lookup, "").await.ok();

    assert_eq!(setting.workspace.read("ids/orders-value"), id.to_string());
    setting.expect("schemas --context preview --subject :.eu:orders-value", 2, "names another context").await;
}

/// A pod gets these from a Secret, and has no such flags.
#[tokio::test]
async fn errors_name_the_variables() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    fake.fail("*", usize::MAX, Fault::Reply(Answer::empty(401)));

    setting.expect("schemas", 2, "SCHEMA_REGISTRAR_PASSWORD").await;
    setting.workspace.expect("lookup schemas", 2, "SCHEMA_REGISTRAR_REGISTRY").await;
}

#[tokio::test]
async fn only_files_without_a_project_are_told_to_follow_their_shared_types() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], "total:Money").await;
    setting.register("money", &record("Money", A), json!([])).await;
    setting.register("orders-value", &record("Order", "total:Money"), money(1, "money")).await;
    setting.workspace.write("schemas/Money.avsc", record("Money", B));
    setting.expect("schemas", 1, "follow: Always").await;

    setting.workspace.write("registrar.yaml", "include: [schemas]");

    assert!(!setting.expect("schemas", 1, r#"with another "Money""#).await.contains("follow"));
}

#[rstest]
#[case::without_a_cluster("", false, &["schema-registrar plan"])]
#[case::generated_manifests("output: manifests", false, &["kubectl", "schema-registrar generate"])]
#[case::in_a_pod("", true, &["kubectl", "schema-registrar generate"])]
#[tokio::test]
async fn next_step_is_one_that_this_user_can_take(#[case] key: &str, #[case] is_in_pod: bool, #[case] named: &[&str]) {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], B).await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{key}\n"));
    let mut lookup = setting.workspace.command(&setting.line("schemas"));
    lookup.envs(is_in_pod.then_some(("KUBERNETES_SERVICE_HOST", "127.0.0.1")));

    let output = test_support::harness::tools::run("lookup", lookup, "").await.stderr;

    for command in ["kubectl", "schema-registrar generate", "schema-registrar plan"] {
        assert_eq!(output.contains(command), named.contains(&command), "{command}: {output}");
    }
}

#[tokio::test]
async fn invalid_input_leaves_no_id_of_an_earlier_run() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    setting.workspace.write("ids/README", "These are ids.");
    setting.expect("schemas --ids-to ids", 0, "").await;
    setting.workspace.write(ORDERS, "{");

    setting.expect("schemas --ids-to ids", 2, "orders-value.avsc").await;

    assert!(!setting.workspace.0.join("ids/orders-value").exists());
    assert_eq!(setting.workspace.read("ids/README"), "These are ids.");
}
