//! The client for the Kubernetes API server: its proxy, and how it resolves the server's name.

use hyper_timeout::TimeoutConnector;
use hyper_util::client::legacy::Builder;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use kube::client::ConfigExt;
use kube::client::retry::RetryPolicy;
use kube::{Client, Config};
use tower::retry::RetryLayer;
use tower::{BoxError, ServiceBuilder};

use crate::registry::dns;
use crate::registry::network::PROXY;

/// Chooses the proxy as kubectl does; in-cluster access is always direct.
/// kube 5.0 cannot be left to do this: it matches `NO_PROXY` against the proxy's URL instead of the server's.
fn api_server_proxy(server: &http::Uri) -> Option<http::Uri> {
    let kubeconfig = kube::config::Kubeconfig::read().ok()?;
    let context =
        kubeconfig.contexts.iter().find(|context| Some(&context.name) == kubeconfig.current_context.as_ref())?;
    let name = &context.context.as_ref()?.cluster;
    let cluster = kubeconfig.clusters.iter().find(|cluster| cluster.name == *name)?.cluster.as_ref()?;
    let is_loopback = matches!(server.host(), Some("localhost" | "127.0.0.1" | "[::1]"));
    let from_environment = PROXY.for_url(&server.to_string()).filter(|_| !is_loopback);
    cluster.proxy_url.as_deref().filter(|url| !url.is_empty()).or(from_environment)?.parse().ok()
}

/// kube's own client cannot take a resolver, so this has the same layers around ours. A proxy resolves the name itself.
pub fn api_server_client(mut config: Config) -> Result<Client, kube::Error> {
    config.proxy_url = api_server_proxy(&config.cluster_url);
    if config.proxy_url.is_some() || !dns::replaces_system_resolver() {
        return Client::try_from(config);
    }
    let resolve = |name: Name| Box::pin(async move { dns::resolve(name.as_str()).await.map(Vec::into_iter) });
    let mut tcp = HttpConnector::new_with_resolver(tower::service_fn(resolve));
    tcp.enforce_http(false);
    let mut connector = TimeoutConnector::new(config.rustls_https_connector_with_connector(tcp)?);
    connector.set_connect_timeout(config.connect_timeout);
    connector.set_read_timeout(config.read_timeout);
    connector.set_write_timeout(config.write_timeout);
    connector.set_reset_reader_on_write(config.reset_reader_on_write);
    let http = Builder::new(TokioExecutor::new()).pool_timer(TokioTimer::new()).build(connector);
    let service = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .option_layer(config.default_retry.then(|| RetryLayer::new(RetryPolicy::server_retry())))
        .option_layer(config.auth_layer()?)
        .layer(config.extra_headers_layer()?)
        .map_err(BoxError::from)
        .service(http);
    Ok(Client::new(service, config.default_namespace))
}
