//! The example chart ships its schema files as consumers, and is rolled out only if they are Ready.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{ApiServer, Scratch, chart, tools, until};

const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(120);
const JOB: &str = "job/invoicing-rollout-check";

/// Runs the hook's Job with the chart's ServiceAccount and reports its result, because the cluster has no nodes.
async fn run_job(server: &ApiServer) {
    let job: Value = until("the hook's Job", TIMEOUT, async || {
        server.kubectl(&["get", JOB, "--output=json"], "").await.stdout.parse::<Value>()
    })
    .await;
    let pod = &job["spec"]["template"]["spec"];
    let account = server.service_account("default", pod["serviceAccountName"].as_str().expect("an account")).await;
    let arguments: Vec<_> =
        pod["containers"][0]["args"].as_array().into_iter().flatten().flat_map(Value::as_str).collect();
    let ran = tools::kubectl(&account, &arguments, "").await;
    assert!(!ran.stderr.contains("forbidden"), "{}", ran.stderr);
    let now = &job["metadata"]["creationTimestamp"];
    let conditions = |all: [&str; 2]| all.map(|it| json!({"type": it, "status": "True"}));
    let status = match ran.code {
        0 => {
            json!({"startTime": now, "completionTime": now, "succeeded": 1, "conditions": conditions(["SuccessCriteriaMet", "Complete"])})
        }
        _ => json!({"startTime": now, "failed": 1, "conditions": conditions(["FailureTarget", "Failed"])}),
    };
    let patch = format!("--patch={}", json!({"status": status}));
    server.kubectl(&["patch", JOB, "--subresource=status", "--type=merge", &patch], "").await.ok();
}

#[tokio::test]
async fn the_rollout_waits_until_the_new_schemas_can_read_their_subjects() {
    let (server, fake) = (ApiServer::start("examples-consumer").await, Fake::start(Flavour::Confluent).await);
    chart::install(&server).await;
    let _operator = chart::start_operator(&server).await;
    let payment = "syntax = \"proto3\";\nmessage Payment { string id = 1; int64 amount = 2; }";
    let resources = [
        include_str!("../../../examples/registry.yaml").replace("http://localhost:8081", &fake.url()),
        manifest("orders-value", "", &record("Order", r#"id:string user_id:string="""#)),
        manifest("payments-value", "schemaType: PROTOBUF", payment),
    ];
    server.kubectl(&["apply", "-f-"], &resources.join("---\n")).await.ok();
    let copy = Scratch::new("examples-consumer-chart");
    let mut command = std::process::Command::new("cp");
    command.arg("-R").arg(crate::examples::root().join("examples/consumers/invoicing/.")).arg(copy.path());
    tools::run("cp", command, "").await.ok();
    let roll_out = async |values: &str| {
        let arguments = ["upgrade", "--install", "invoicing", copy.path().to_str().expect("text"), "--set", values];
        tokio::join!(server.helm(&arguments), run_job(&server)).0
    };
    let get = async |name: &str, path: &str| {
        server.kubectl(&["get", name, &format!("--output=jsonpath={{{path}}}")], "").await.ok()
    };

    roll_out("image=first").await.ok();

    let shipped = include_str!("../../../examples/consumers/invoicing/schemas/order.avsc");
    assert_eq!(get("rconsumer/invoicing-orders", ".spec.schema").await, shipped);
    assert_eq!(get("rconsumer", ".items[*].metadata.name").await, "invoicing-orders invoicing-payments");
    server.kubectl(&["wait", "--for=condition=Ready", "--timeout=90s", "--all", "rconsumer"], "").await.ok();

    copy.write("schemas/order.avsc", &record("Order", "id:string currency:string"));
    roll_out("image=second,rolloutCheck.timeout=15s").await.rejected();

    assert_eq!(get("deployment/invoicing", ".spec.template.spec.containers[0].image").await, "first");
    assert_eq!(get("rconsumer/invoicing-orders", ".spec.schema").await, shipped);
    let events = server.kubectl(&["get", "events", "--field-selector=reason=Unreadable"], "").await.ok();
    assert!(events.contains(r#"this consumer reads field "currency""#), "{events}");
}
