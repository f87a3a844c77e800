//! Builds HTTP clients, and decides which addresses they may reach and through which proxy.

use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::LazyLock;
use std::time::Duration;

use hyper_util::client::proxy::matcher::Matcher;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use url::{Host, Url};

use super::dns;

/// Upper bound for connecting, however long the request timeout is.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// Confluent closes idle connections after 30 s; a write that races with that has an unknown outcome.
const IDLE_TIMEOUT: Duration = Duration::from_secs(15);

const HTTPS_PORT: u16 = 443;

/// EC2 serves instance metadata here as well, outside fe80::/10.
const EC2_METADATA: Ipv6Addr = Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254);

/// The proxy settings of this process.
pub static PROXY: LazyLock<ProxySettings> = LazyLock::new(|| {
    let first =
        |names: [&str; 2]| names.iter().filter_map(|name| std::env::var(name).ok()).find(|value| !value.is_empty());
    ProxySettings::new(first(["HTTPS_PROXY", "https_proxy"]), &first(["NO_PROXY", "no_proxy"]).unwrap_or_default())
});

/// `HTTPS_PROXY` and `NO_PROXY`. Plain HTTP is never proxied: it would show credentials to the proxy.
pub struct ProxySettings {
    url: Option<String>,
    /// The entries of `NO_PROXY` as hyper-util reads them, each with the port to which it is limited.
    exceptions: Vec<(String, Option<u16>)>,
}

impl ProxySettings {
    pub fn new(url: Option<String>, no_proxy: &str) -> ProxySettings {
        let url = url.map(|url| if url.contains("://") { url } else { format!("http://{url}") });
        ProxySettings { url, exceptions: no_proxy.split(',').map(|entry| exception(entry.trim())).collect() }
    }

    /// The URL of the proxy for `target`. It may contain a password.
    pub fn for_url(&self, target: &str) -> Option<&str> {
        let url = self.url.as_deref()?;
        let target: http::Uri = target.parse().ok()?;
        let port = target.port_u16().unwrap_or(HTTPS_PORT);
        let for_port = self.exceptions.iter().filter(|(_, only)| only.is_none_or(|only| only == port));
        let hosts: Vec<_> = for_port.map(|(host, _)| host.as_str()).collect();
        Matcher::builder().https(url).no(hosts.join(",")).build_lossy().intercept(&target).and(Some(url))
    }
}

/// Translates the forms that kubectl knows and hyper-util does not: `*.corp`, `host:port`, and `*` for addresses too.
fn exception(entry: &str) -> (String, Option<u16>) {
    if entry == "*" {
        return ("*,0.0.0.0/0,::/0".to_owned(), None);
    }
    let entry = entry.strip_prefix("*.").map_or_else(|| entry.to_owned(), |domain| format!(".{domain}"));
    match entry.parse::<http::uri::Authority>() {
        Ok(authority) => (authority.host().trim_matches(['[', ']']).to_owned(), authority.port_u16()),
        // A range, or an IPv6 address without brackets.
        Err(_) => (entry, None),
    }
}

/// Cloud metadata services listen on link-local addresses, and any tenant can choose a registry URL.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("link-local addresses are refused; use another address, or start the operator with --allow-link-local")]
pub struct LinkLocalError;

fn is_link_local(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => address.is_link_local(),
        IpAddr::V6(address) => address.is_unicast_link_local() || address == EC2_METADATA,
    }
}

/// Rejects a URL whose host is a link-local IP address. Host names are checked each time they are resolved.
pub fn reject_link_local(url: &Url) -> Result<(), LinkLocalError> {
    match url.host() {
        Some(Host::Ipv4(address)) if is_link_local(address.into()) => Err(LinkLocalError),
        Some(Host::Ipv6(address)) if is_link_local(address.into()) => Err(LinkLocalError),
        _ => Ok(()),
    }
}

fn without_link_local(resolved: impl Iterator<Item = SocketAddr>) -> Result<Vec<SocketAddr>, LinkLocalError> {
    let (refused, allowed): (Vec<_>, Vec<_>) = resolved.partition(|address| is_link_local(address.ip()));
    if allowed.is_empty() && !refused.is_empty() { Err(LinkLocalError) } else { Ok(allowed) }
}

struct Resolver {
    timeout: Duration,
    allow_link_local: bool,
}

impl Resolve for Resolver {
    fn resolve(&self, name: Name) -> Resolving {
        let Resolver { timeout, allow_link_local } = *self;
        Box::pin(async move {
            let resolved = answer_within(timeout, dns::resolve(name.as_str())).await?;
            let allowed = if allow_link_local { resolved } else { without_link_local(resolved.into_iter())? };
            Ok(Box::new(allowed.into_iter()) as Addrs)
        })
    }
}

/// A silent DNS server must count as a failed lookup, and not as a timeout of the registry.
async fn answer_within<T>(timeout: Duration, lookup: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let answer = tokio::time::timeout(timeout, lookup).await;
    answer.unwrap_or_else(|_| Err(io::Error::other("no DNS server has answered")))
}

/// The host and port for messages, such as `registry.kafka:8081`.
pub(super) fn host_and_port(url: &Url) -> String {
    let host = url.host_str().unwrap_or_default();
    url.port_or_known_default().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"))
}

/// A client that never follows redirects, so credentials only reach the configured host.
pub(crate) fn http_client(
    tls: rustls::ClientConfig,
    timeout: Duration,
    allow_link_local: bool,
) -> reqwest::Result<reqwest::Client> {
    // Must expire first: only a connect timeout proves that a write was not sent.
    let connect_timeout = CONNECT_TIMEOUT.min(timeout / 2);
    reqwest::Client::builder()
        .user_agent(concat!("schema-registrar/", env!("CARGO_PKG_VERSION")))
        .redirect(reqwest::redirect::Policy::none())
        .referer(false)
        .proxy(reqwest::Proxy::custom(|url| PROXY.for_url(url.as_str())))
        .tls_backend_preconfigured(tls)
        .dns_resolver(Resolver { timeout: connect_timeout * 9 / 10, allow_link_local })
        .connect_timeout(connect_timeout)
        .timeout(timeout)
        .pool_idle_timeout(IDLE_TIMEOUT)
        .build()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::ipv4("169.254.1.2", false)]
    #[case::decimal("2851995906", false)]
    #[case::hexadecimal("0xa9.0xfe.1.2", false)]
    #[case::ipv6("[fe80::1]", false)]
    #[case::mapped("[::ffff:169.254.1.2]", false)]
    #[case::ec2("[fd00:ec2::254]", false)]
    #[case::adjacent_range("169.255.0.1", true)]
    #[case::private("10.0.0.1", true)]
    #[case::unique_local("[fd00::1]", true)]
    #[case::loopback("127.0.0.1", true)]
    #[case::name("registry.kafka", true)]
    fn link_local_hosts_are_rejected(#[case] host: &str, #[case] allowed: bool) {
        assert_eq!(reject_link_local(&Url::parse(&format!("http://{host}:8081")).unwrap()).is_ok(), allowed);
    }

    #[test]
    fn resolved_link_local_addresses_are_dropped() {
        let [local, other] = ["169.254.1.2:0", "10.0.0.1:0"].map(|address| address.parse().unwrap());
        assert_eq!(without_link_local([local, other].into_iter()), Ok(vec![other]));
        assert_eq!(without_link_local([local].into_iter()), Err(LinkLocalError));
    }

    #[tokio::test(start_paused = true)]
    async fn unanswered_lookup_fails_without_the_kind_of_a_timeout() {
        let error = answer_within(CONNECT_TIMEOUT, std::future::pending::<io::Result<()>>()).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::Other);
    }

    #[rstest]
    #[case::https("https://sr.example", "", true)]
    #[case::http("http://sr.example", "", false)]
    #[case::suffix("https://sr.kafka.svc:8081", "localhost, .svc,", false)]
    #[case::other_suffix("https://sr.example", ".svc", true)]
    #[case::cidr("https://10.1.2.3", "10.0.0.0/8", false)]
    #[case::wildcard_domain("https://sr.corp", "a, *.corp", false)]
    #[case::wildcard_of_another_domain("https://sr.notcorp", "*.corp", true)]
    #[case::port("https://sr.corp:8081", "sr.corp:8081", false)]
    #[case::default_port("https://sr.corp", "*.corp:443", false)]
    #[case::other_port("https://sr.corp", "sr.corp:8081", true)]
    #[case::address_and_port("https://[fd00::1]:8081", "[fd00::1]:8081", false)]
    #[case::ipv6("https://[fd00::1]", "fd00::1", false)]
    #[case::short_ipv6("https://[::1]", "::1", false)]
    #[case::wildcard_in_a_list("https://10.1.2.3", "a,*", false)]
    #[case::wildcard("https://10.1.2.3", "*", false)]
    fn the_proxy_is_used_unless_excluded(#[case] url: &str, #[case] no_proxy: &str, #[case] proxied: bool) {
        let settings = ProxySettings::new(Some("proxy:3128".into()), no_proxy);
        assert_eq!(settings.for_url(url), proxied.then_some("http://proxy:3128"));
    }
}
