//! The operator keeps working while its pods are replaced.

use std::cell::Cell;
use std::time::Duration;

use kube::Api;
use kube::api::PostParams;
use schema_registrar::api::Schema;
use serde_json::json;
use test_support::harness::workspace::manifest;
use test_support::harness::{TIMEOUT, apiserver, chart, until};

use crate::cluster::Cluster;

async fn leader(cluster: &Cluster) -> String {
    let holder = cluster.namespace(chart::NAME).get("lease/schema-registrar", ".spec.holderIdentity").await;
    holder.split('_').next().unwrap_or_default().to_owned()
}

#[tokio::test]
async fn a_deleted_leader_hands_over() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("handover").await;
    team.register("id:int").await;
    let first = leader(cluster).await;

    cluster.namespace(chart::NAME).kubectl(&format!("delete pod {first}")).await.ok();

    assert_ne!(leader(cluster).await, first, "the pod ended without releasing its lease");
    team.register("id:int note:int=0").await;
    assert_eq!(cluster.read_registry("/subjects/handover/versions").await, json!([1, 2]));
}

#[tokio::test]
async fn an_upgrade_to_a_missing_image_leaves_the_operator_running() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("missing-image").await;
    let running = cluster.operator_pods().await;

    cluster.helm_upgrade(&["--set=image.repository=missing.invalid/schema-registrar"]).await.ok();

    until("the pull to fail", TIMEOUT, async || {
        let path = ".items[*].status.containerStatuses[*].state.waiting.reason";
        let reasons = cluster.namespace(chart::NAME).get("pods", path).await;
        reasons.contains("ImagePull").then_some(()).ok_or(reasons)
    })
    .await;
    let pods = cluster.operator_pods().await;
    assert!(running.iter().all(|pod| pods.contains(pod)), "{running:?} became {pods:?}");
    assert_eq!(team.register("id:int").await["latestVersion"], 1);
}

#[tokio::test]
async fn every_invalid_schema_is_denied_during_a_rolling_upgrade() {
    let cluster = Cluster::get().await;
    let ca = format!("--set-literal=webhook.caBundle={}", cluster.pki.ca());
    let webhook = "--set=webhook.enabled=true,webhook.secretName=webhook";
    cluster.install(&[webhook, &ca]).await;
    let team = cluster.team("webhook").await;
    let schemas: Api<Schema> = Api::namespaced(apiserver::client(&cluster.kubeconfig).await, team.name);
    let invalid: Schema = serde_yaml::from_str(&manifest("invalid", "", "{")).expect("a manifest");
    let expect_denial =
        async || match schemas.create(&PostParams { dry_run: true, ..Default::default() }, &invalid).await {
            Err(error) if error.to_string().contains("spec.schema is invalid") => Ok(()),
            Err(error) => Err(error.to_string()),
            Ok(_) => Err("admitted".to_owned()),
        };
    until("the webhook to be in effect", TIMEOUT, expect_denial).await;

    let is_upgrading = Cell::new(true);
    let mut answers = Vec::new();
    let apply_until_upgraded = async {
        while is_upgrading.get() {
            answers.push(expect_denial().await);
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let upgrade = async {
        for revision in ["--set=podAnnotations.revision=a", "--set=podAnnotations.revision=b"] {
            cluster.install(&[webhook, &ca, revision]).await;
        }
        is_upgrading.set(false);
    };
    tokio::join!(apply_until_upgraded, upgrade);

    let failures: Vec<_> = answers.iter().filter_map(|answer| answer.as_ref().err()).collect();
    assert!(failures.is_empty(), "{} of {} were not denied: {failures:?}", failures.len(), answers.len());
    assert!(answers.len() >= 300, "only {} Schemas were applied", answers.len());
    test_support::harness::cache::say(&format!("all {} invalid Schemas were denied", answers.len()));
}
