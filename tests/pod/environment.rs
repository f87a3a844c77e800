//! What the image needs of its pod: neither a lenient DNS server nor a writable root.

use serde_json::json;
use test_support::harness::{TIMEOUT, chart, until};

use crate::cluster::Cluster;

/// Only the suite's own node has a DNS server with these domains. Elsewhere they do not exist, which is harmless.
const BROKEN_DOMAINS: [&str; 3] = ["nodata.test", "servfail.test", "refused.test"];

/// A name that none of the search domains completes, like that of a registry outside the cluster.
const FULL_NAME: &str = "http://schema-registry.kafka.svc.cluster.local:8081";

#[tokio::test]
async fn operator_resolves_a_name_behind_search_domains_that_answer_badly() {
    let cluster = Cluster::get().await;
    // With the name instead of the address, the client for the API server has to resolve too.
    let api_server = json!([{"name": "KUBERNETES_SERVICE_HOST", "value": "kubernetes.default.svc.cluster.local"}]);
    let dns = json!({"searches": BROKEN_DOMAINS});
    cluster.install(&[&format!("--set-json=dnsConfig={dns}"), &format!("--set-json=extraEnv={api_server}")]).await;
    let team = cluster.team("search-domains").await;

    team.connect(json!({"urls": [FULL_NAME]})).await;

    team.register("id:int").await;
}

#[tokio::test]
async fn avro_idl_with_an_import_compiles_under_a_read_only_root() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let image = cluster
        .namespace(chart::NAME)
        .get("deployment/schema-registrar", ".spec.template.spec.containers[0].image")
        .await;
    let team = cluster.new_namespace("idl", "baseline").await;
    let files = json!({
        "money.avdl": "protocol M { record Money { long cents; } }",
        "orders-value.avdl": r#"protocol O { import idl "money.avdl"; record Order { Money total; } }"#,
    });
    team.apply(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "schemas"}, "data": files})).await;
    let container = json!({
        "name": "check",
        "image": image,
        "args": ["check", "/schemas/orders-value.avdl"],
        "securityContext": {"readOnlyRootFilesystem": true},
        "volumeMounts": [{"name": "schemas", "mountPath": "/schemas"}],
    });
    let volume = json!({"name": "schemas", "configMap": {"name": "schemas"}});
    let spec = json!({"restartPolicy": "Never", "containers": [container], "volumes": [volume]});

    team.apply(json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "check"}, "spec": spec})).await;

    let phase = until("the pod to end", TIMEOUT, async || {
        let phase = team.get("pod/check", ".status.phase").await;
        if matches!(phase.as_str(), "Succeeded" | "Failed") { Ok(phase) } else { Err(phase) }
    })
    .await;
    assert_eq!(phase, "Succeeded", "{}", team.kubectl("logs pod/check").await.ok());
}
