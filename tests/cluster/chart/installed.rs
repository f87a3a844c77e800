//! What `helm install`, `upgrade` and `uninstall` do on a real API server.

use std::collections::BTreeMap;

use serde_json::Value;
use test_support::harness::{ApiServer, Operator, TIMEOUT, until};

use crate::chart::{chart, documents};
use crate::fixture::control_planes::turn;

async fn helm(server: &ApiServer, arguments: &[&str]) -> String {
    server.helm(arguments).await.ok()
}

async fn kubectl(server: &ApiServer, arguments: &[&str], stdin: &str) -> String {
    server.kubectl(arguments, stdin).await.ok()
}

/// The resourceVersion of each object in a release, by kind, namespace and name.
async fn versions(server: &ApiServer, release: &str, namespace: &str) -> BTreeMap<String, String> {
    let manifest = helm(server, &["get", "manifest", release, "--namespace", namespace]).await;
    let live = kubectl(server, &["get", "--output=json", "-f", "-"], &manifest).await;
    let live: Value = serde_json::from_str(&live).expect("kubectl writes JSON");
    let objects = live["items"].as_array().expect("several objects are a list");
    assert_eq!(objects.len(), documents(&manifest).len());
    let version = |object: &Value| {
        let metadata = &object["metadata"];
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let name = [&object["kind"], &metadata["namespace"], &metadata["name"]].map(text).join("/");
        (name, text(&metadata["resourceVersion"]))
    };
    objects.iter().map(version).collect()
}

async fn definitions(server: &ApiServer) -> Vec<String> {
    let names = kubectl(server, &["get", "crd", "--output=name"], "").await;
    let of_ours = names.lines().filter(|name| name.ends_with(".schemaregistrar.dev"));
    of_ours.map(|name| name.trim_start_matches("customresourcedefinition.apiextensions.k8s.io/").to_owned()).collect()
}

const ALL: [&str; 5] = [
    "clusterschemaregistries.schemaregistrar.dev",
    "schemaconsumers.schemaregistrar.dev",
    "schemaregistries.schemaregistrar.dev",
    "schemas.schemaregistrar.dev",
    "subjectconfigs.schemaregistrar.dev",
];

/// A single test, because CRDs are cluster-scoped and belong to one release.
#[tokio::test]
async fn crds_and_resources_survive_helm_upgrade_and_uninstall() {
    let _turn = turn().await;
    let server = &ApiServer::start("chart").await;
    let chart = chart();
    let install = ["install", "demo", &chart, "--namespace", "registrar", "--create-namespace"];

    let notes = helm(server, &install).await;
    assert!(notes.contains("kubectl --namespace registrar rollout status deployment demo-schema-registrar"), "{notes}");
    assert_eq!(definitions(server).await, ALL);
    let installed = versions(server, "demo", "registrar").await;
    assert_eq!(installed.len(), 13, "{installed:?}");
    assert!(installed.contains_key("Deployment/registrar/demo-schema-registrar"), "{installed:?}");

    follow_the_notes(server, &notes).await;
    the_operator_works_with_the_rights_of_the_chart(server).await;

    helm(server, &["upgrade", "demo", &chart, "--namespace", "registrar"]).await;
    assert_eq!(versions(server, "demo", "registrar").await, installed, "an upgrade to the same changes nothing");

    helm(server, &["upgrade", "demo", &chart, "--namespace", "registrar", "--set=crds.enabled=false"]).await;
    assert_eq!(definitions(server).await, ALL, "definitions stay when their release gives them up");
    helm(server, &["upgrade", "demo", &chart, "--namespace", "registrar"]).await;

    helm(server, &["uninstall", "demo", "--namespace", "registrar"]).await;
    assert_eq!(definitions(server).await, ALL, "definitions stay when their release goes");
    let left = kubectl(server, &["get", "registrar", "--namespace=default", "--output=name"], "").await;
    assert_eq!(left.trim(), "schemaregistry.schemaregistrar.dev/default", "and the resources with them");
    let left =
        kubectl(server, &["get", "deployment,service,serviceaccount", "--namespace=registrar", "--output=name"], "")
            .await;
    assert!(!left.contains("demo"), "{left}");

    helm(server, &install).await;
    assert_eq!(versions(server, "demo", "registrar").await.len(), 13, "the same release takes its definitions back");

    helm(server, &["uninstall", "demo", "--namespace", "registrar"]).await;
    let renamed = ["install", "renamed", &chart, "--namespace", "registrar"];
    assert!(server.helm(&renamed).await.rejected().contains("invalid ownership metadata"));
    helm(server, &[&renamed[..], &["--take-ownership"]].concat()).await;
    assert_eq!(
        versions(server, "renamed", "registrar").await.len(),
        13,
        "another release can take the definitions over"
    );
}

/// Applies the example from the chart's install notes.
async fn follow_the_notes(server: &ApiServer, notes: &str) {
    let (_, rest) = notes.split_once("kubectl apply -f - <<EOF\n").expect("the notes have an example");
    let (example, _) = rest.split_once("\nEOF\n").expect("the example ends");
    let warnings = server.kubectl(&["apply", "--namespace=default", "-f", "-"], example).await;
    assert_eq!(warnings.stderr, "");
    warnings.ok();
}

/// Checks permissions only; `tests/cluster` covers behaviour.
async fn the_operator_works_with_the_rights_of_the_chart(server: &ApiServer) {
    let kubeconfig = server.service_account("registrar", "demo-schema-registrar").await;
    let mut operator = Operator::start(&kubeconfig, &["--log=!!!"], &server.folder().join("operator.log"));
    operator.ready(TIMEOUT).await;
    let log = operator.log_tail();
    assert!(log.contains("WARN") && log.contains("--log is not a valid filter; using info,kube_runtime=warn"), "{log}");
    let version = concat!("version=\"", env!("CARGO_PKG_VERSION"), "\"");
    let started = log.lines().find(|line| line.contains("starting")).expect("the log says that it starts");
    assert!([version, "address=127.0.0.1:", "all namespaces"].iter().all(|part| started.contains(part)), "{started}");
    assert!(log.contains("ready: caches are synced"), "{log}");
    until("the operator to report on the registry", TIMEOUT, async || {
        let ready = "--output=jsonpath={.status.conditions[?(@.type==\"Ready\")].status}";
        let status = kubectl(server, &["get", "rregistry", "default", "--namespace=default", ready], "").await;
        if status == "False" { Ok(()) } else { Err(format!("Ready is {status:?}")) }
    })
    .await;
    assert!(operator.sigterm(TIMEOUT).await.success());
    let log = operator.log_tail();
    assert!(!log.contains("shutdown timed out"), "an idle operator must not wait for the shutdown timeout: {log}");
    let user = "system:serviceaccount:registrar:demo-schema-registrar";
    let audit = server.audit();
    let asked: Vec<_> = audit.iter().filter(|entry| entry.user == user).collect();
    assert!(asked.iter().any(|entry| entry.verb == "patch" && entry.subresource == "status"), "{asked:?}");
    let rejected: Vec<_> = asked.iter().filter(|entry| entry.code == 403).collect();
    assert!(rejected.is_empty(), "{rejected:?}");
}
