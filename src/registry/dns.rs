//! Resolves host names as glibc does, also in the static binary.
//!
//! musl gives up at the first search domain that answers NODATA, SERVFAIL or REFUSED. In a cluster with such a domain, it
//! finds no outside name (<https://github.com/kubernetes/dns/issues/119>).

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use hickory_resolver::config::{LookupIpStrategy, ResolveHosts, ResolverConfig, ResolverOpts};
use hickory_resolver::lookup_ip::LookupIp;
use hickory_resolver::net::NetError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::op::Query;
use hickory_resolver::proto::rr::{Name, RecordType};
use hickory_resolver::system_conf::read_system_conf;
use hickory_resolver::{Hosts, TokioResolver};

/// How long a name server has before the next one is asked too. glibc waits 5 s, which is all that a connection has.
const PATIENCE: Duration = Duration::from_millis(1500);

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
        // Read for each lookup, so that nothing is cached and an edit of resolv.conf counts.
        let (config, options) = read_system_conf().map_err(io::Error::other)?;
        addresses = in_dns(&name, config, options, PATIENCE).await.map_err(io::Error::other)?;
    }
    Ok(addresses.into_iter().map(|address| SocketAddr::new(address, 0)).collect())
}

/// Tries each name of the search list, and returns the addresses of the first that has any.
async fn in_dns(
    name: &Name,
    config: ResolverConfig,
    mut options: ResolverOpts,
    patience: Duration,
) -> Result<Vec<IpAddr>, NetError> {
    let (domain, mut search, servers) = config.into_parts();
    if search.is_empty() {
        search.extend(domain);
    }
    options.ip_strategy = LookupIpStrategy::Ipv4AndIpv6;
    options.use_hosts_file = ResolveHosts::Never;
    // One resolver for all servers would stop at REFUSED, and spend its whole timeout on a silent one.
    let resolver = |server| {
        let config = ResolverConfig::from_parts(None, Vec::new(), vec![server]);
        TokioResolver::builder_with_config(config, TokioRuntimeProvider::default())
            .with_options(options.clone())
            .build()
    };
    let mut servers = servers.into_iter().map(resolver).collect::<Result<Vec<_>, _>>()?;

    let mut error = NetError::NoConnections;
    for candidate in candidates(name, &search, options.ndots) {
        match ask_in_order(&mut servers, &candidate, patience).await {
            Ok(found) => return Ok(found.iter().collect()),
            Err(latest) => error = latest,
        }
    }
    Err(error)
}

/// The absolute names to try, in glibc's order.
fn candidates(name: &Name, search: &[Name], ndots: usize) -> Vec<Name> {
    if name.is_fqdn() {
        return vec![name.clone()];
    }
    let mut all: Vec<_> = search.iter().filter_map(|domain| name.clone().append_domain(domain).ok()).collect();
    let mut as_given = name.clone();
    as_given.set_fqdn(true);
    let position = if usize::from(name.num_labels()) > ndots { 0 } else { all.len() };
    all.insert(position, as_given);
    all
}

/// Believes the first server that has the name or says that it does not exist. The next one is asked after any other
/// answer, or after `patience`. Servers that have stayed silent move to the end, so that a search list waits only once.
async fn ask_in_order(servers: &mut Vec<TokioResolver>, name: &Name, patience: Duration) -> Result<LookupIp, NetError> {
    let mut unasked = servers.clone().into_iter().enumerate();
    let mut pending = FuturesUnordered::new();
    let mut silent = Vec::new();
    let mut result = Err(NetError::NoConnections);
    loop {
        if let Some((position, server)) = unasked.next() {
            silent.push(position);
            pending.push(async move { (position, server.lookup_ip(name.clone()).await) });
        }
        let Ok(next) = tokio::time::timeout(patience, pending.next()).await else { continue };
        let Some((position, answer)) = next else { break };
        silent.retain(|asked| *asked != position);
        result = answer;
        if result.as_ref().err().is_none_or(NetError::is_no_records_found) {
            break;
        }
    }
    for position in silent.into_iter().rev() {
        let server = servers.remove(position);
        servers.push(server);
    }
    result
}

/// An entry for one address family answers for both.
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
#[path = "dns_tests.rs"]
mod tests;
