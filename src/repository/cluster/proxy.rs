//! The proxy for the Kubernetes API server.

use crate::registry::network::PROXY;

/// Chooses the proxy as kubectl does; in-cluster access is always direct.
/// kube 5.0 cannot be left to do this: it matches `NO_PROXY` against the proxy's URL instead of the server's.
pub fn api_server_proxy(server: &http::Uri) -> Option<http::Uri> {
    let kubeconfig = kube::config::Kubeconfig::read().ok()?;
    let context =
        kubeconfig.contexts.iter().find(|context| Some(&context.name) == kubeconfig.current_context.as_ref())?;
    let name = &context.context.as_ref()?.cluster;
    let cluster = kubeconfig.clusters.iter().find(|cluster| cluster.name == *name)?.cluster.as_ref()?;
    let is_loopback = matches!(server.host(), Some("localhost" | "127.0.0.1" | "[::1]"));
    let from_environment = PROXY.for_url(&server.to_string()).filter(|_| !is_loopback);
    cluster.proxy_url.as_deref().filter(|url| !url.is_empty()).or(from_environment)?.parse().ok()
}
