//! The example chart of a consuming application, with the example Schemas that it reads.

use serde_json::{Value, json};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{chart, tools};

use crate::cluster::Cluster;
use crate::copy_of;

const CHART: &str = "examples/consumers/invoicing";

#[tokio::test]
async fn chart_installs_as_shipped_and_its_job_names_only_the_broken_consumer() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("billing").await;
    team.apply(include_str!("../../examples/orders-value.yaml")).await;
    team.apply(include_str!("../../examples/payments-value.yaml")).await;
    let chart = copy_of(CHART).await;
    let roll_out = async |flag: &str| {
        let path = chart.path().to_str().expect("the path is text");
        let arguments = ["upgrade", "--install", "invoicing", path, "--namespace", team.name, "--timeout=150s", flag];
        tools::helm(&cluster.kubeconfig, &arguments).await
    };

    roll_out("--wait").await.ok();
    assert_eq!(team.get("deployment/invoicing", ".status.readyReplicas").await, "1");

    std::fs::write(chart.path().join("schemas/order.avsc"), record("Order", "id:string vat:long")).unwrap();
    roll_out("--set=rolloutCheck.timeout=8s").await.rejected();

    let log = team.kubectl("logs job/invoicing-rollout-check --all-containers").await.ok();
    let (passed, failed): (Vec<_>, Vec<_>) = log.lines().partition(|line| line.ends_with("condition met"));
    assert!(passed.concat().contains("invoicing-payments-next"), "{log}");
    assert!(matches!(failed[..], [line] if line.contains("invoicing-orders-next")), "{log}");
}

#[tokio::test]
async fn rename_is_held_through_a_failed_rollout_and_released_by_a_good_one() {
    const SCHEMA: &str = "rschema/signups-value";
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("rollouts").await;
    let signup = |field: &str| record("Signup", &format!(r#"id:string {field}:string="""#));
    team.apply(manifest("signups-value", "", &signup("user_id"))).await;
    team.until_ready(SCHEMA).await;
    let copy = copy_of(CHART).await;
    let write = |file: &str, text: &str| std::fs::write(copy.path().join(file), text).expect("the copy is writable");
    let upgrade = async |flags: &[&str]| {
        let values = "--set=reads.orders.subject=signups-value,reads.payments=null,minReadySeconds=5";
        let path = copy.path().to_str().expect("the path is text");
        let arguments = ["upgrade", "--install", "invoicing", path, "--namespace", team.name, values];
        tools::helm(&cluster.kubeconfig, &[&arguments, flags].concat()).await
    };
    let until_reason = async |reason: &str| {
        team.until_condition(SCHEMA, reason, |condition: &Value| condition["reason"] == reason).await;
    };
    let restart_operator = async || {
        cluster.namespace(chart::NAME).kubectl("delete pods --all").await.ok();
        cluster.install(&[]).await;
    };
    write("schemas/order.avsc", &signup("user_id"));
    upgrade(&["--wait", "--timeout=150s"]).await.ok();
    team.apply(manifest("signups-value", "", &signup("buyerId"))).await;
    until_reason("BreaksConsumers").await;

    // No node has this label, so the new pod never starts.
    let deployment = include_str!("../../examples/consumers/invoicing/templates/deployment.yaml");
    write("templates/deployment.yaml", &format!("{deployment}      nodeSelector: {{absent: label}}\n"));
    write("schemas/order.avsc", &signup("buyerId"));
    let restart_meanwhile = async {
        until_reason("WaitingForConsumers").await;
        restart_operator().await;
    };
    tokio::join!(upgrade(&["--rollback-on-failure", "--timeout=60s"]), restart_meanwhile).0.rejected();

    until_reason("BreaksConsumers").await;
    assert_eq!(cluster.read_registry("/subjects/signups-value/versions").await, json!([1]));

    write("templates/deployment.yaml", deployment);
    upgrade(&["--timeout=150s"]).await.ok();
    restart_operator().await;

    assert_eq!(team.until_ready(SCHEMA).await["latestVersion"], 2);
}
