//! Real confluent-kafka serializers, with auto.register.schemas=false, find what the operator registered in real Apicurio.
//! Protobuf needs the client workaround in docs/clients.md.

#[path = "../harness/mod.rs"]
mod harness;

use harness::{ApiServer, Registry, Release, Scratch, Storage, chart, programs, tools};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

#[tokio::test]
async fn the_example_of_each_format_round_trips_with_the_id_in_status() {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let script = format!("{ROOT}/tests/serializers/round_trip.py");
    let mut lint = harness::python::with("tests/serializers/requirements.txt");
    lint.args(["-m", "ruff", "check", "--no-cache", "--line-length=120", "--target-version=py310", &script]);
    tools::run("ruff", lint, "").await.ok();

    let (server, scratch) = (ApiServer::start("serializers").await, Scratch::new("serializers-python"));
    let registry = Registry::start("serializers-registry", Release::V3_3_3, Storage::Memory).await;
    chart::install(&server).await;
    let _operator = chart::start_operator(&server).await;
    let connection = include_str!("../../examples/registry.yaml").replace("http://localhost:8081", &registry.url());
    server.kubectl(&["apply", "-f", "-"], &connection).await.ok();
    for name in ["orders-value", "customers-value", "payments-value"] {
        server.kubectl(&["apply", "-f", &format!("{ROOT}/examples/{name}.yaml")], "").await.ok();
        let wait = ["wait", "--for=condition=Ready", "--timeout=90s", "--output=json", "rschema", name];
        let resource = server.kubectl(&wait, "").await.ok();
        let mut round_trip = harness::python::with("tests/serializers/requirements.txt");
        round_trip.current_dir(scratch.path()).args([&script, &registry.url()]);
        let id = tools::run("python3", round_trip, &resource).await.ok();
        let resource: serde_json::Value = serde_json::from_str(&resource).unwrap();
        assert_eq!(id.trim(), resource["status"]["id"].to_string(), "{name}");
    }
}
