//! Real confluent-kafka serializers, with auto.register.schemas=false, find what the operator registered in real Apicurio.
//! Protobuf needs the client workaround in docs/clients.md.

#[path = "../harness/mod.rs"]
mod harness;

use std::process::Command;

use harness::{ApiServer, Registry, Release, Scratch, Storage, cache, chart, programs, tools};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// Python with the packages of requirements.txt.
fn python() -> Command {
    let version = Command::new("python3").arg("--version").output().expect("python3 starts").stdout;
    let hash = cache::sha256(&[include_bytes!("requirements.txt").as_slice(), &version].concat());
    let packages = cache::ensure(&format!("serializers-{}", &hash[..8]), |target| {
        let mut pip = Command::new("python3");
        pip.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target"]).arg(target);
        pip.arg(format!("--requirement={ROOT}/tests/serializers/requirements.txt"));
        assert!(pip.status().expect("python3 starts").success(), "pip failed");
    });
    let mut python = Command::new("python3");
    python.env("PYTHONPATH", packages);
    python
}

#[tokio::test]
async fn the_example_of_each_format_round_trips_with_the_id_in_status() {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let script = format!("{ROOT}/tests/serializers/round_trip.py");
    let mut lint = python();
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
        let mut round_trip = python();
        round_trip.current_dir(scratch.path()).args([&script, &registry.url()]);
        let id = tools::run("python3", round_trip, &resource).await.ok();
        let resource: serde_json::Value = serde_json::from_str(&resource).unwrap();
        assert_eq!(id.trim(), resource["status"]["id"].to_string(), "{name}");
    }
}
