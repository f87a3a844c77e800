//! The example chart of a consuming application, with the example Schemas that it reads.

use std::process::Command;

use test_support::harness::tools;
use test_support::harness::workspace::record;

use crate::cluster::Cluster;
use crate::source;

#[tokio::test]
async fn chart_installs_as_shipped_and_its_job_names_only_the_broken_consumer() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("billing").await;
    team.apply(include_str!("../../examples/orders-value.yaml")).await;
    team.apply(include_str!("../../examples/payments-value.yaml")).await;
    let chart = tempfile::tempdir().unwrap();
    let mut copy = Command::new("cp");
    copy.arg("-R").arg(source("examples/consumers/invoicing/.")).arg(chart.path());
    tools::run("cp", copy, "").await.ok();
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
