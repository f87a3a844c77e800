//! Decides which registry a registry resource points to. Pure.
//!
//! Ownership, access rules and data-loss checks all compare [`RegistryId`]s. In doubt, a ClusterSchemaRegistry's rules
//! apply: only its owner can declare that a server has several tenants.
//!
//! A *tenant* is a separate registry on a common server: an Apicurio group or a Confluent Cloud environment.

use std::collections::BTreeSet;

use percent_encoding::percent_decode_str;
use url::Url;

use crate::api::{Role, SchemaRegistry, SchemaRegistrySpec};
use crate::reconcile::ObjectKey;
use crate::registry::BaseUrl;
use crate::registry::settings::GROUP_HEADER;

/// Confluent Cloud selects an environment with this header.
const CLUSTER_HEADER: &str = "target-sr-cluster";

/// The facts that a registry has reported about itself.
#[derive(Clone, Debug, Default)]
pub struct ReportedIdentity {
    pub cluster_id: Option<String>,
    /// Apicurio in group-concat mode takes the group from the subject instead of the header.
    pub ignores_group: bool,
    /// Whether it looks like Confluent Cloud, where credentials select a tenant.
    pub may_be_cloud: bool,
}

/// How one registry resource addresses its registry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// Host, port and root path of each URL.
    servers: BTreeSet<String>,
    /// The server in `status.identity`, until a probe succeeds. So a ClusterSchemaRegistry whose URL is edited to a
    /// broken one still governs the users of its old server.
    last_server: Option<String>,
    /// The name that is derived from the URLs: see [`url_name`].
    url: String,
    /// `spec.identity`.
    declared: Option<String>,
    cluster_id: Option<String>,
    /// Apicurio's group; empty for the default group. None if it comes from a Secret, or if the registry ignores it.
    group: Option<String>,
    is_apicurio: bool,
    /// Confluent Cloud's logical cluster.
    environment: Option<String>,
    has_credentials: bool,
    may_be_cloud: bool,
}

impl Address {
    pub fn of(spec: &SchemaRegistrySpec, reported: ReportedIdentity) -> Address {
        let header = |name: &str| spec.headers.iter().find(|header| header.name.eq_ignore_ascii_case(name));
        let literal =
            |name: &str| Some(header(name)?.value.as_ref()?.trim().to_owned()).filter(|value| !value.is_empty());
        // The second name is Apicurio's internal one for the default group.
        let is_default = |group: &String| group.eq_ignore_ascii_case("default") || group == "__$GROUPID$__";
        let group = match header(GROUP_HEADER) {
            _ if reported.ignores_group => None,
            Some(_) => literal(GROUP_HEADER).map(|group| if is_default(&group) { String::new() } else { group }),
            None => Some(String::new()),
        };
        let logical_cluster = spec.auth.as_ref().and_then(|auth| auth.logical_cluster()).map(str::to_owned);
        Address {
            servers: spec.urls.iter().filter_map(|url| server(url)).collect(),
            last_server: None,
            url: url_name(spec),
            declared: spec.identity.clone(),
            cluster_id: reported.cluster_id,
            group,
            is_apicurio: spec.urls.iter().all(|url| url.contains("/apis/ccompat")),
            environment: logical_cluster.or_else(|| literal(CLUSTER_HEADER)).map(|name| name.to_lowercase()),
            has_credentials: spec.auth.is_some(),
            may_be_cloud: reported.may_be_cloud,
        }
    }

    /// The address before a probe, with the cluster id or the URL that the operator has recorded in status.
    pub fn recorded(registry: &SchemaRegistry) -> Address {
        let spec = &registry.spec;
        match registry.status.as_ref().and_then(|status| status.identity.as_ref()) {
            Some(url) if url.contains("://") => {
                Address { last_server: server(url), ..Address::of(spec, ReportedIdentity::default()) }
            }
            Some(id) if spec.identity.is_none() => {
                Address::of(spec, ReportedIdentity { cluster_id: Some(id.clone()), ..ReportedIdentity::default() })
            }
            _ => Address::of(spec, ReportedIdentity::default()),
        }
    }

    pub(crate) fn is_apicurio(&self) -> bool {
        self.is_apicurio
    }

    /// `status.identity`: the declared identity, else the cluster id, else the URL.
    pub fn name(&self) -> &str {
        self.declared.as_ref().or(self.cluster_id.as_ref()).unwrap_or(&self.url)
    }

    /// Whether both address one registry. Compares names if either declares an identity or both report a cluster id;
    /// otherwise compares servers and tenants.
    pub fn is_same(&self, other: &Address) -> bool {
        let is_declared = self.declared.is_some() || other.declared.is_some();
        if is_declared || (self.cluster_id.is_some() && other.cluster_id.is_some()) {
            return self.name() == other.name();
        }
        self.is_same_tenant(other)
    }

    /// Whether both may be one registry under two names, although [`is_same`](Self::is_same) says no.
    /// An identity on only one of them proves nothing, because the other may just lack it so far.
    pub(crate) fn may_be_same(&self, other: &Address) -> bool {
        let are_told_apart = self.cluster_id.is_some()
            || differ(&self.declared, &other.declared)
            || differ(&self.group, &other.group)
            || differ(&self.environment, &other.environment);
        !are_told_apart
    }

    /// Whether both reach the same tenant through a common server.
    pub fn is_same_tenant(&self, other: &Address) -> bool {
        let is_same_group = match (&self.group, &other.group) {
            (Some(own), Some(other)) => own == other,
            // An unknown group matches the default group, and another unknown one.
            (own, other) => own.iter().chain(other).all(String::is_empty),
        };
        self.shares_server(other) && is_same_group && self.environment == other.environment
    }

    fn shares_server(&self, other: &Address) -> bool {
        !self.servers.is_disjoint(&other.servers)
    }

    /// Whether this ClusterSchemaRegistry's rules apply to the namespaced registry resource at `namespaced`.
    fn governs(&self, namespaced: &Address) -> bool {
        if namespaced.declared.as_deref() == Some(self.name()) {
            return true;
        }
        let had_its_server = self.last_server.as_ref().is_some_and(|server| namespaced.servers.contains(server));
        if self.shares_server(namespaced) || had_its_server {
            return !self.is_in_other_group(namespaced) && !self.declares_other_tenant(namespaced);
        }
        namespaced.cluster_id.as_deref() == Some(self.name())
    }

    fn is_in_other_group(&self, namespaced: &Address) -> bool {
        self.is_apicurio && namespaced.is_apicurio && differ(&self.group, &namespaced.group)
    }

    /// Whether `namespaced` is another tenant of this server: it has another environment, or its own credentials and
    /// identity.
    fn declares_other_tenant(&self, namespaced: &Address) -> bool {
        let has_own_account =
            self.has_credentials && namespaced.has_credentials && differ(&self.declared, &namespaced.declared);
        // On a server with one tenant, `identity` is only a name.
        let has_tenants = self.may_be_cloud || differ(&self.cluster_id, &namespaced.cluster_id);
        differ(&self.environment, &namespaced.environment) || (has_own_account && has_tenants)
    }

    /// Whether the global settings of this ClusterSchemaRegistry apply to a namespaced resource. Apicurio's groups
    /// share theirs.
    pub fn has_global_settings_of(&self, namespaced: &Address) -> bool {
        self.governs(namespaced) || (self.shares_server(namespaced) && !self.declares_other_tenant(namespaced))
    }
}

/// Whether both values are known, and differ.
fn differ(one: &Option<String>, other: &Option<String>) -> bool {
    one.is_some() && other.is_some() && one != other
}

/// Normalizes a URL for comparison. Drops the scheme, the cluster's DNS suffix, Apicurio's API version, Confluent's
/// context prefix, empty path segments and path parameters. It also accepts URLs that `BaseUrl` rejects.
fn server(url: &str) -> Option<String> {
    let url = Url::parse(url.trim()).ok()?;
    let host = url.host_str().unwrap_or_default().trim_end_matches('.');
    let host = host.trim_end_matches(".cluster.local").trim_end_matches(".svc");
    let path = percent_decode_str(url.path()).decode_utf8_lossy();
    let segments =
        path.split('/').filter_map(|segment| segment.split(';').next()).filter(|segment| !segment.is_empty());
    let path: String = segments.map(|segment| format!("/{segment}")).collect();
    // Cut the path where either of these begins.
    let root = ["/apis/ccompat", "/contexts/"].iter().fold(&*path, |path, end| path.split(end).next().unwrap_or(path));
    Some(format!("{host}:{}{root}", url.port().map(|port| port.to_string()).unwrap_or_default()))
}

/// The name of a registry that reports no cluster id. The order of its URLs does not matter.
fn url_name(spec: &SchemaRegistrySpec) -> String {
    let urls = spec.urls.iter().map(|url| BaseUrl::parse(url).map_or_else(|_| url.clone(), |base| base.identity()));
    let group = spec.headers.iter().find(|header| header.name.eq_ignore_ascii_case(GROUP_HEADER));
    let cluster = spec.auth.as_ref().and_then(|auth| auth.logical_cluster()).map(str::to_owned);
    let parts = [urls.min(), group.and_then(|header| header.value.clone()), cluster];
    parts.into_iter().flatten().collect::<Vec<_>>().join("#")
}

/// The registry behind a registry resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegistryId {
    own: Address,
    /// The ClusterSchemaRegistries whose rules apply to this resource, sorted by name. Their addresses replace `own` in
    /// comparisons, so that a namespaced resource cannot choose its own identity.
    shared: Vec<(ObjectKey, Address)>,
    /// A replica may report its primary's cluster id.
    is_replica: bool,
}

impl RegistryId {
    /// `shared` holds every ClusterSchemaRegistry if the resource is namespaced, and nothing otherwise.
    pub fn new(own: Address, role: Option<Role>, shared: impl Iterator<Item = (ObjectKey, Address)>) -> RegistryId {
        let mut shared: Vec<_> = shared.filter(|(_, address)| address.governs(&own)).collect();
        shared.sort_by(|one, other| one.0.cmp(&other.0));
        RegistryId { own, shared, is_replica: role == Some(Role::Replica) }
    }

    /// The addresses of the governing ClusterSchemaRegistries, or the resource's own if there are none.
    fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.shared.iter().map(|(_, address)| address).chain(self.shared.is_empty().then_some(&self.own))
    }

    /// Whether both may reach the same subjects. If so, their resources compete for the ownership of a subject.
    pub fn is_same(&self, other: &RegistryId) -> bool {
        self.is_replica == other.is_replica
            && (!self.is_replica || self.own.shares_server(&other.own))
            && self.addresses().any(|own| other.addresses().any(|other| own.is_same(other)))
    }

    /// Whether a level that is set through one applies to the other. One URL under two identities is enough for that.
    pub fn shares_settings(&self, other: &RegistryId) -> bool {
        self.is_same(other) || self.own.is_same_tenant(&other.own)
    }

    /// Whether a version recorded through one must also exist in the other. An equal cluster id is not enough: copies
    /// of one installation report the same id, and the data in one copy would hide a loss in the other.
    pub fn shares_storage(&self, other: &RegistryId) -> bool {
        self.is_same(other) && self.own.is_same_tenant(&other.own)
    }

    /// The ClusterSchemaRegistries whose rules apply to this registry resource.
    pub fn governing(&self) -> impl Iterator<Item = &ObjectKey> {
        self.shared.iter().map(|(key, _)| key)
    }

    pub fn is_governed_by(&self, shared: &Address) -> bool {
        self.shared.iter().any(|(_, address)| address == shared)
    }

    pub fn is_governed(&self) -> bool {
        !self.shared.is_empty()
    }

    /// The first ClusterSchemaRegistry that denies a request. For each registry and each server that this resource
    /// lists, at least one ClusterSchemaRegistry must permit the request.
    pub fn denied_by(&self, permits: impl Fn(&ObjectKey) -> bool) -> Option<&ObjectKey> {
        let permitting: Vec<_> =
            self.shared.iter().filter(|(key, _)| permits(key)).map(|(_, address)| address).collect();
        // A denial is overruled if other ClusterSchemaRegistries for the same registry permit the request, and together
        // have every server, if any, that the denying one shares with this resource.
        let is_overruled = |address: &Address| {
            let same: Vec<_> = permitting.iter().filter(|other| other.is_same(address)).collect();
            let mut common_servers = address.servers.intersection(&self.own.servers);
            !same.is_empty() && common_servers.all(|server| same.iter().any(|other| other.servers.contains(server)))
        };
        self.shared.iter().find(|(key, address)| !permits(key) && !is_overruled(address)).map(|(key, _)| key)
    }

    /// The keys under which a subject is locked. Two ids of the same registry share at least one key.
    pub fn lock_keys(&self) -> BTreeSet<&str> {
        self.addresses()
            .flat_map(|address| address.servers.iter().map(String::as_str).chain([address.name()]))
            .collect()
    }
}

#[cfg(test)]
#[path = "registry_id_tests.rs"]
mod tests;
