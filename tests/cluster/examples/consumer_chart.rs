//! The example chart ships its schema files as consumers, and is rolled out only if they are Ready.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{Scratch, TIMEOUT, tools, until};

use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const NAMESPACE: &str = "examples-consumer";
const JOB: &str = "job/invoicing-rollout-check";

/// Runs the hook's Job with the chart's ServiceAccount and reports its result, because the cluster has no nodes.
async fn run_job(stage: &Stage<'_>) {
    let server = &stage.world.server;
    let job: Value = until("the hook's Job", TIMEOUT, async || {
        server.kubectl(&["get", "-n", NAMESPACE, JOB, "--output=json"], "").await.stdout.parse::<Value>()
    })
    .await;
    let pod = &job["spec"]["template"]["spec"];
    let account = server.service_account(NAMESPACE, pod["serviceAccountName"].as_str().expect("an account")).await;
    let mut has_passed = true;
    for container in pod["containers"].as_array().expect("a pod has containers") {
        let arguments: Vec<_> = container["args"].as_array().into_iter().flatten().flat_map(Value::as_str).collect();
        // The command starts only after the operator's verdict, so that its timeout cannot decide the outcome.
        let consumer = arguments.iter().find_map(|argument| argument.strip_prefix("rconsumer/")).expect("a consumer");
        let created = stage.api("SchemaConsumer").get(consumer).await.expect("the hook creates it before the Job");
        let is_decided = |snapshot: &Snapshot| {
            Some(snapshot.uid()) == created.metadata.uid.as_deref() && (snapshot.is("Ready") || snapshot.is("Stalled"))
        };
        stage.until("SchemaConsumer", consumer, "decided", TIMEOUT, is_decided).await;
        let ran = tools::kubectl(&account, &[&arguments[..], &["-n", NAMESPACE]].concat(), "").await;
        assert!(!ran.stderr.contains("forbidden"), "{}", ran.stderr);
        has_passed &= ran.code == 0;
    }
    let now = &job["metadata"]["creationTimestamp"];
    let conditions = |all: [&str; 2]| all.map(|it| json!({"type": it, "status": "True"}));
    let status = match has_passed {
        true => {
            json!({"startTime": now, "completionTime": now, "succeeded": 1, "conditions": conditions(["SuccessCriteriaMet", "Complete"])})
        }
        false => json!({"startTime": now, "failed": 1, "conditions": conditions(["FailureTarget", "Failed"])}),
    };
    let patch = format!("--patch={}", json!({"status": status}));
    server.kubectl(&["patch", "-n", NAMESPACE, JOB, "--subresource=status", "--type=merge", &patch], "").await.ok();
}

#[tokio::test]
async fn the_rollout_waits_until_the_new_schemas_can_read_their_subjects() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.set_cluster_id(NAMESPACE);
    let stage = Stage::bare(shared().await, NAMESPACE, &fake.url()).await;
    stage.connect_and_wait(json!({})).await;
    let server = &stage.world.server;
    let resources =
        [include_str!("../../../examples/orders-value.yaml"), include_str!("../../../examples/payments-value.yaml")];
    server.kubectl(&["apply", "-n", NAMESPACE, "-f-"], &resources.join("---\n")).await.ok();
    let copy = Scratch::new("examples-consumer-chart");
    let mut command = std::process::Command::new("cp");
    command.arg("-R").arg(crate::examples::root().join("examples/consumers/invoicing/.")).arg(copy.path());
    tools::run("cp", command, "").await.ok();
    let roll_out = async |values: &str| {
        let arguments = [
            "upgrade",
            "--install",
            "invoicing",
            copy.path().to_str().expect("text"),
            "--set",
            values,
            "-n",
            NAMESPACE,
        ];
        tokio::join!(server.helm(&arguments), run_job(&stage)).0
    };
    let get = async |name: &str, path: &str| stage.kubectl(&format!("get {name} --output=jsonpath={{{path}}}")).await;

    roll_out("image=first").await.ok();

    let shipped = include_str!("../../../examples/consumers/invoicing/schemas/order.avsc");
    assert_eq!(get("rconsumer/invoicing-orders", ".spec.schema").await, shipped);
    assert_eq!(get("rconsumer", ".items[*].metadata.name").await, "invoicing-orders invoicing-payments");
    stage.kubectl("wait --for=condition=Ready --timeout=150s --all rconsumer").await;

    copy.write("schemas/order.avsc", &record("Order", "id:string currency:string"));
    roll_out("image=second,rolloutCheck.timeout=0s").await.rejected();

    assert_eq!(get("deployment/invoicing", ".spec.template.spec.containers[0].image").await, "first");
    assert_eq!(get("rconsumer/invoicing-orders", ".spec.schema").await, shipped);
    let event = stage.until_event("SchemaConsumer", "invoicing-orders-next", "Warning Unreadable").await;
    assert!(event.contains(r#"this consumer reads field "currency""#), "{event}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn kustomize_example_gives_its_pods_and_its_consumer_one_label_that_follows_the_schema() {
    let copy = Scratch::new("examples-consumer-kustomize");
    let mut command = std::process::Command::new("cp");
    command.arg("-R").arg(crate::examples::root().join("examples/consumers/shipping/.")).arg(copy.path());
    tools::run("cp", command, "").await.ok();
    let label = async || {
        let rendered =
            shared().await.server.kubectl(&["kustomize", copy.path().to_str().expect("text")], "").await.ok();
        let objects: Vec<Value> = serde_saphyr::from_multiple(&rendered).expect("YAML");
        let find = |pointer: &str| objects.iter().find_map(|object| object.pointer(pointer)).expect(pointer).clone();
        assert_eq!(find("/spec/template/metadata/labels/schemas"), find("/spec/pods/current/matchLabels/schemas"));
        find("/spec/template/metadata/labels/schemas")
    };

    let shipped = label().await;
    copy.write("order.avsc", &record("Order", "id:string"));

    assert_ne!(label().await, shipped);
}
