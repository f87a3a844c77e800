//! Installs the chart and runs the operator with the chart's RBAC.

use std::path::Path;

use super::{ApiServer, Operator, TIMEOUT, until};

/// Release and namespace, and so the name of the ServiceAccount.
pub const NAME: &str = "schema-registrar";

/// The operator's Kubernetes user name.
pub const USER: &str = "system:serviceaccount:schema-registrar:schema-registrar";

/// Installs the chart and waits for its CRDs. Without nodes its pod never runs.
pub async fn install(server: &ApiServer) {
    let chart = Path::new(crate::ROOT).join("charts/schema-registrar").display().to_string();
    server.helm(&["install", NAME, &chart, "--namespace", NAME, "--create-namespace"]).await.ok();
    definitions_are_served(server).await;
}

/// Waits until all CRDs are served and listed in discovery, which also refreshes kubectl's cache.
pub async fn definitions_are_served(server: &ApiServer) {
    server.kubectl(&["wait", "--for=condition=Established", "crd", "--all", "--timeout=150s"], "").await.ok();
    let list = ["api-resources", "--api-group=schemaregistrar.dev", "--cached=false", "--output=name"];
    let installed =
        server.kubectl(&["get", "crd", "--output=name"], "").await.ok().matches(".schemaregistrar.dev").count();
    until("discovery to list every kind", TIMEOUT, async || {
        let reported = server.kubectl(&list, "").await.stdout;
        if reported.lines().count() == installed { Ok(()) } else { Err(reported) }
    })
    .await;
}

/// Starts the operator as a local process with the chart's ServiceAccount, and waits until it is ready.
pub async fn start_operator(server: &ApiServer) -> Operator {
    start_operator_with(server, &[], &[]).await
}

/// Like [`start_operator`], with extra arguments and environment variables.
pub async fn start_operator_with(server: &ApiServer, arguments: &[&str], env: &[(&str, &str)]) -> Operator {
    let kubeconfig = server.service_account(NAME, NAME).await;
    let mut operator = Operator::start_with_env(&kubeconfig, arguments, env, &server.folder().join("operator.log"));
    operator.ready(TIMEOUT).await;
    operator
}
