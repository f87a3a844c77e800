//! The operator's pod is admitted where the strictest of the Pod Security Standards is enforced.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::Output;

use crate::chart::{rendered, the};
use crate::fixture::control_planes::without_operator;

const NAMESPACE: &str = "strict";

/// Submits the Deployment's pod to the API server after applying `change`.
async fn pod(change: impl FnOnce(&mut Value)) -> Output {
    let server = without_operator().await;
    let documents = rendered(&[]).await;
    let account = &the("Deployment", &documents)["spec"]["template"]["spec"]["serviceAccountName"];
    let label = json!({"pod-security.kubernetes.io/enforce": "restricted"});
    let namespace = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE, "labels": label}});
    let account =
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": account, "namespace": NAMESPACE}});
    for object in [namespace, account] {
        server.kubectl(&["apply", "--server-side", "-f", "-"], &object.to_string()).await.ok();
    }
    let mut spec = the("Deployment", &documents)["spec"]["template"]["spec"].clone();
    change(&mut spec);
    let metadata = json!({"name": "operator", "namespace": NAMESPACE});
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec});
    server.kubectl(&["create", "--dry-run=server", "-f", "-"], &pod.to_string()).await
}

#[tokio::test]
async fn pod_is_admitted_under_the_restricted_pod_security_standard() {
    let admitted = pod(|_| ()).await;
    assert_eq!(admitted.stderr, "");
    admitted.ok();
}

/// Shows that the standard is enforced. Otherwise the test above would pass for any pod.
#[rstest]
#[case("/securityContext", "runAsNonRoot")]
#[case("/securityContext", "seccompProfile")]
#[case("/containers/0/securityContext", "allowPrivilegeEscalation")]
#[case("/containers/0/securityContext", "capabilities")]
#[tokio::test]
async fn pod_is_rejected_without_each_required_security_setting(#[case] within: &str, #[case] setting: &str) {
    let rejection = pod(|spec| {
        let context = spec.pointer_mut(within).and_then(Value::as_object_mut).unwrap();
        context.remove(setting).expect("the setting is there");
    });
    let rejection = rejection.await.rejected();
    assert!(
        rejection.contains("violates PodSecurity \"restricted:latest\"") && rejection.contains(setting),
        "{rejection}"
    );
}
