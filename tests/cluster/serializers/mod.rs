//! Real confluent-kafka serializers, with auto.register.schemas=false, find what the operator registered in real Apicurio.
//! Protobuf needs the client workaround in docs/guides/clients.md.

use serde_json::{Value, json};
use test_support::harness;
use test_support::harness::workspace::{consumer, manifest, record};
use test_support::harness::{Scratch, programs, tools};

use crate::fixture::stage::Stage;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
pub const REQUIREMENTS: &str = "tests/cluster/serializers/requirements.txt";

/// A stage on an empty Apicurio, because serializers derive their subjects from topics. None without Python.
async fn start(namespace: &str) -> Option<Stage<'static>> {
    if programs::on_path("python3").is_none() {
        programs::skip("python3 is not installed");
        return None;
    }
    Stage::alone(namespace, &[]).await
}

/// Lints a script of this directory, and returns its path.
pub async fn script(name: &str) -> String {
    let script = format!("{ROOT}/tests/cluster/serializers/{name}");
    let mut lint = harness::python::with(REQUIREMENTS);
    lint.args(["-m", "ruff", "check", "--no-cache", "--line-length=120", "--target-version=py315", &script]);
    tools::run("ruff", lint, "").await.ok();
    script
}

#[tokio::test]
async fn field_rename_loses_data_unless_a_blocking_consumer_prevents_it() {
    let Some(stage) = start("serializers-rename").await else { return };
    let script = script("produce_and_consume.py").await;
    let (old, renamed) =
        (record("Order", r#"id:string user_id:string="""#), record("Order", r#"id:string buyerId:string="""#));
    let apply = async |text: String, resource: &str, condition: &str| {
        stage.apply(&serde_saphyr::from_str(&text).expect("YAML")).await;
        stage.kubectl(&format!("wait --for=condition={condition} --timeout=150s {resource}")).await;
    };
    // The record that a consumer with the schema `reader` receives from a producer of the latest version.
    let received = async |topic: &str, reader: &str| {
        let mut python = harness::python::with(REQUIREMENTS);
        python.args([script.as_str(), stage.registry.url(), topic]);
        tools::run("python3", python, reader).await.ok().parse::<Value>().unwrap()
    };
    for subject in ["unguarded-value", "guarded-value"] {
        apply(manifest(subject, "", &old), &format!("rschema/{subject}"), "Ready").await;
    }
    let invoicing = |text: &str| consumer("invoicing", "guarded-value", "enforcement: Block", text);
    apply(invoicing(&old), "rconsumer/invoicing", "Ready").await;

    apply(manifest("unguarded-value", "", &renamed), "rschema/unguarded-value", "Ready").await;
    apply(manifest("guarded-value", "", &renamed), "rschema/guarded-value", "Stalled").await;

    assert_eq!(received("unguarded", &old).await, json!({"id": "id of version 2", "user_id": ""}));
    assert_eq!(received("guarded", &old).await, json!({"id": "id of version 1", "user_id": "user_id of version 1"}));

    let updated = renamed.replace(r#""name":"buyerId""#, r#""name":"buyerId","aliases":["user_id"]"#);
    assert_eq!(received("guarded", &updated).await["buyerId"], "user_id of version 1");
    apply(invoicing(&updated), "rschema/guarded-value", "Ready").await;
    assert_eq!(received("guarded", &updated).await["buyerId"], "buyerId of version 2");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn the_example_of_each_format_round_trips_with_the_id_in_status() {
    let Some(stage) = start("serializers").await else { return };
    let (script, scratch) = (script("round_trip.py").await, Scratch::new("serializers-python"));
    for name in ["orders-value", "customers-value", "payments-value"] {
        stage.kubectl(&format!("apply -f {ROOT}/examples/{name}.yaml")).await;
        let resource = stage.until_version(name, 1).await.object.to_string();
        let mut round_trip = harness::python::with(REQUIREMENTS);
        round_trip.current_dir(scratch.path()).args([script.as_str(), stage.registry.url()]);
        let id = tools::run("python3", round_trip, &resource).await.ok();
        let resource: Value = serde_json::from_str(&resource).unwrap();
        assert_eq!(id.trim(), resource["status"]["id"].to_string(), "{name}");
    }
    stage.end_without_vetting().await;
}
