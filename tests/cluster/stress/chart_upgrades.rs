//! An upgrade from the last release replaces its pods, with either strategy.
//!
//! Kubernetes' own controllers create the pods, which stay Pending, so a rolling update gets on only because the test
//! reports each pod as ready.

use k8s_openapi::api::core::v1::Pod;
use kube::api::Patch;
use kube::{Api, ResourceExt};
use serde_json::json;
use test_support::harness::{ApiServer, TIMEOUT, until};

use crate::chart::{RELEASED, chart};
use crate::fixture::control_planes::turn;

const NAMESPACE: &str = "upgrade";

/// Waits until there are two pods, both with this tag.
async fn roll_out(api: &Api<Pod>, tag: &str) {
    until(&format!("two pods with the tag {tag}"), TIMEOUT, async || {
        let mut images = Vec::new();
        for pod in api.list(&Default::default()).await.expect("pods can be listed") {
            let ready = json!({"status": {"conditions": [{"type": "Ready", "status": "True"}]}});
            // The pod may be gone already.
            let _ = api.patch_status(&pod.name_any(), &Default::default(), &Patch::Merge(ready)).await;
            let container = &pod.spec.as_ref().expect("a pod has a spec").containers[0];
            assert!(container.args.iter().flatten().any(|argument| argument == "--leader-elect"), "{container:?}");
            images.extend(container.image.clone());
        }
        let is_done = images.len() == 2 && images.iter().all(|image| image.ends_with(&format!(":{tag}")));
        is_done.then_some(()).ok_or(format!("{images:?}"))
    })
    .await;
}

#[tokio::test]
async fn upgrade_from_the_last_release_replaces_its_pods() {
    let _turn = turn().await;
    let server = ApiServer::start_with_pods("chart-upgrades").await;
    let pods = Api::namespaced(server.client().await, NAMESPACE);
    let current = chart();
    let steps = [
        ("released", RELEASED, "--create-namespace"),
        ("rolling", &current, "--reset-then-reuse-values"),
        ("recreated", &current, "--set=strategy=Recreate"),
    ];

    for (tag, chart, flag) in steps {
        let image = format!("--set=image.tag={tag}");
        server.helm(&["upgrade", "--install", "demo", chart, "--namespace", NAMESPACE, &image, flag]).await.ok();
        roll_out(&pods, tag).await;
    }

    let installed = server.kubectl(&["get", "crd", "--output=name"], "").await.ok();
    assert_eq!(installed.lines().count(), schema_registrar::api::crds().len());
}
