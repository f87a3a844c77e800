//! Resolves host names as glibc does, also in the static binary.
//!
//! musl gives up at the first search domain that answers NODATA, SERVFAIL or REFUSED. In a cluster with such a domain, it
//! finds no outside name (<https://github.com/kubernetes/dns/issues/119>).

use std::io;
use std::net::{IpAddr, SocketAddr};

use hickory_resolver::config::{LookupIpStrategy, ResolverConfig};
use hickory_resolver::lookup_ip::LookupIp;
use hickory_resolver::net::NetError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::op::Query;
use hickory_resolver::proto::rr::{Name, RecordType};
use hickory_resolver::system_conf::read_system_conf;
use hickory_resolver::{Hosts, TokioResolver};

pub fn is_in_pod() -> bool {
    std::env::var_os("KUBERNETES_SERVICE_HOST").is_some()
}

/// Only the system knows a laptop's VPN or mDNS. A pod has neither, so every build resolves alike there.
pub fn replaces_system_resolver() -> bool {
    cfg!(target_env = "musl") || (cfg!(target_os = "linux") && is_in_pod())
}

/// The addresses of a host, with port 0.
pub async fn resolve(host: &str) -> io::Result<Vec<SocketAddr>> {
    if !replaces_system_resolver() {
        return Ok(tokio::net::lookup_host((host, 0)).await?.collect());
    }
    // A Compose service may have an underscore in its name.
    let name = Name::from_str_relaxed(host).map_err(io::Error::other)?;
    let mut addresses = in_hosts_file(&Hosts::from_system().unwrap_or_default(), &name);
    if addresses.is_empty() {
        // Built for each lookup, so that nothing is cached and an edit of resolv.conf counts.
        let resolver = resolver().map_err(io::Error::other)?;
        addresses.extend(resolver.lookup_ip(name).await.map_err(io::Error::other)?.iter());
    }
    Ok(addresses.into_iter().map(|address| SocketAddr::new(address, 0)).collect())
}

/// Asks all name servers at once, so that a dead one costs no timeout. A name is absent only if none of them knows it.
fn resolver() -> Result<TokioResolver, NetError> {
    let (config, mut options) = read_system_conf()?;
    let (domain, search, mut servers) = config.into_parts();
    servers.iter_mut().for_each(|server| server.trust_negative_responses = false);
    options.num_concurrent_reqs = servers.len();
    options.ip_strategy = LookupIpStrategy::Ipv4AndIpv6;
    let config = ResolverConfig::from_parts(domain, search, servers);
    TokioResolver::builder_with_config(config, TokioRuntimeProvider::default()).with_options(options).build()
}

/// The resolver itself would first ask DNS for the search domains, and for the address family that the file lacks.
fn in_hosts_file(hosts: &Hosts, name: &Name) -> Vec<IpAddr> {
    let mut addresses = Vec::new();
    for kind in [RecordType::A, RecordType::AAAA] {
        if let Some(entry) = hosts.lookup_static_host(&Query::query(name.clone(), kind)) {
            addresses.extend(LookupIp::from(entry).iter());
        }
    }
    addresses
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::both_families("localhost", &["127.0.0.1", "::1"])]
    #[case::alias_in_another_case("Registry.corp", &["127.0.0.2"])]
    #[case::absent("registry", &[])]
    fn hosts_file_answers_for_its_names(#[case] host: &str, #[case] expected: &[&str]) {
        let mut hosts = Hosts::default();
        hosts
            .read_hosts_conf("127.0.0.1 localhost\n::1 localhost\n127.0.0.2 other registry.corp\n".as_bytes())
            .unwrap();
        let found = in_hosts_file(&hosts, &Name::from_str_relaxed(host).unwrap());
        assert_eq!(found.iter().map(ToString::to_string).collect::<Vec<_>>(), expected);
    }
}
