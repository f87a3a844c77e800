//! The connection of one registry resource: client, limits, circuit breaker and server info.
//!
//! All reconciles that use the registry share it. Each opens a [`session`], reads through [`reads`], and writes through
//! a [`writer`]. In the operator, a background task loads the credentials and probes the registry.

mod absences;
pub(crate) mod assumed_versions;
pub mod backup_report;
mod deleted_secret;
pub mod findings;
pub mod governance;
pub mod id_check;
pub mod id_messages;
pub(crate) mod import_lookups;
pub mod late_writes;
pub mod ledger;
mod parent_configs;
pub mod pool;
mod previews;
mod probe;
pub mod reads;
pub mod registry_id;
pub mod session;
pub mod shared_check;
mod shared_read;
pub mod subject_lock;
pub mod subject_views;
pub mod suspension;
pub mod version_cache;
pub mod write_log;
pub mod writer;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::{Notify, Semaphore, watch};
use tokio::time::Instant;

use self::absences::Absences;
use self::assumed_versions::AssumedVersions;
use self::backup_report::BackupReport;
use self::deleted_secret::DeletedSecret;
use self::ledger::{Backups, Ledger};
use self::parent_configs::ParentConfigs;
use self::registry_id::ReportedIdentity;
use self::shared_check::SharedCheck;
use self::shared_read::SharedRead;
use self::subject_views::SubjectViews;
use self::suspension::Suspension;
use self::version_cache::VersionCache;
use super::levels::state::LevelsState;
use super::{ObjectKey, RegistryFailure, Result, Timings, key_of, registry_name};
use crate::api::{ImplementationChoice, Limits, Management, Reason, Role, SchemaRegistry};
use crate::findings::Term;
use crate::findings::sentence;
use crate::registry::auth::Credentials;
use crate::registry::network::reject_link_local;
use crate::registry::{
    BaseUrl, Breaker, Cause, Client, ClientConfig, DEFAULT_MAX_REPLY_BYTES, GlobalSettings, Permits, RegistryError,
    ServerInfo, Unknown,
};
use crate::schema::Fingerprint;
use crate::sync::lock;

/// Enough attempts for the request rate to fall below Confluent Cloud's limits.
const RATE_LIMIT_RETRIES: u32 = 4;

/// Confluent Cloud allows 75 reads and 25 writes a second, for all keys together.
pub const CLOUD_RATE: u16 = 20;

/// The number, id and fingerprint of each subject's latest version.
pub type LatestVersions = HashMap<String, (i64, i64, Fingerprint)>;

/// A connection to one registry.
pub struct Connection {
    /// The registry resource.
    pub registry: ObjectKey,
    /// The registry resource when the connection was opened. Its policies may be outdated.
    pub resource: SchemaRegistry,
    /// Whether `spec.global` still has to be written for the first time.
    pub global_pending: std::sync::atomic::AtomicBool,
    pub(crate) levels: LevelsState,
    /// Private, so that every read is tracked (`reads`) and every write is guarded (`writer`).
    client: Client,
    /// Bounds concurrent reconciles. Each holds one permit throughout.
    pub permits: Permits,
    /// Allows one CPU-heavy job, such as a schema comparison, at a time for this registry.
    pub comparing: Semaphore,
    /// Whether writes are allowed. It is always `Observe` for a replica.
    pub management: Management,
    pub timings: Timings,
    /// The interval between drift checks.
    pub drift_check: Duration,
    /// Notified when the breaker opens, or the registry's status changes otherwise.
    pub status_changed: Notify,
    /// Notified when the cached global settings may be stale: after a 401 or an unexpected verdict.
    pub global_stale: Notify,
    /// Notified when a user requests a reconcile, to reload the credentials and retry rejected ones.
    pub reconnect: Notify,
    /// Referenced versions that were read recently.
    pub versions: VersionCache,
    /// Set only for a dry run.
    pub(crate) assumed: std::sync::OnceLock<Arc<AssumedVersions>>,
    /// Recent reads of subjects, shared by the SchemaConsumers of each subject.
    pub views: SubjectViews,
    /// Knows from one listing which subjects do not exist, for the plan of a large `apply`.
    pub absences: Absences,
    /// The last reads of the global and context configs that subjects inherit.
    parent_configs: ParentConfigs,
    /// One bulk read of the latest versions, and its time. After a restart it confirms the Schemas that are in sync.
    pub listing: tokio::sync::OnceCell<(Instant, LatestVersions)>,
    /// Whether a drift check has begun. From then on, reconciles read the registry instead of the cached `listing`.
    pub is_swept: std::sync::atomic::AtomicBool,
    pub backup: Mutex<BackupReport>,
    /// What is known about the registry's schema ids, and whether the connection is suspended.
    pub ledger: Ledger,
    /// Whether this connection's backup store may have a link-local address, too.
    pub allows_link_local: bool,
    /// The data-loss check that concurrent writes share, by context.
    shared_checks: Mutex<HashMap<String, std::sync::Weak<SharedCheck>>>,
    is_loading: SharedRead<Result<bool>>,
    max_in_flight: usize,
    /// The product that `spec.implementation` declares, or `Auto`.
    implementation: ImplementationChoice,
    state: Mutex<ConnectionState>,
    /// Becomes true when the first probe ends, or the connection closes.
    probed: watch::Sender<bool>,
}

#[derive(Default)]
struct ConnectionState {
    breaker: Breaker,
    server: Option<Arc<ServerInfo>>,
    /// Whether the registry is an Apicurio that ignores the header which selects a group.
    ignores_group: bool,
    /// The consecutive probes that have failed.
    failed_probes: u32,
    /// The last error that failed a probe or counted against the breaker.
    failure: Option<RegistryFailure>,
    /// Why there are no usable credentials. No request is sent meanwhile.
    credentials_error: Option<RegistryFailure>,
    /// The last working credentials after their Secret was deleted. Only finalizers may use them.
    deleted_secret: Option<DeletedSecret>,
    /// The error of the last read of the global settings. It does not block requests.
    global_error: Option<RegistryFailure>,
    /// When the last call ended.
    last_response: Option<Instant>,
}

impl Connection {
    /// Creates the connection without making a request.
    pub fn new(resource: &SchemaRegistry, allow_link_local: bool) -> Result<Connection> {
        let spec = &resource.spec;
        let client = build_client(resource, allow_link_local)?;
        let max_in_flight = spec.limits.max_in_flight.unsigned_abs().max(1) as usize;
        let timings = Timings::of(&resource.metadata);
        let drift_check = Duration::from_secs(u64::from(spec.drift_check_seconds.unsigned_abs().max(1)));
        Ok(Connection {
            registry: key_of(resource),
            client,
            permits: Permits::new(max_in_flight),
            comparing: Semaphore::new(1),
            management: if spec.role == Some(Role::Replica) { Management::Observe } else { spec.management },
            resource: resource.clone(),
            global_pending: spec.global.is_some().into(),
            levels: LevelsState::default(),
            timings,
            drift_check: timings.drift_check.unwrap_or(drift_check),
            status_changed: Notify::new(),
            global_stale: Notify::new(),
            reconnect: Notify::new(),
            versions: VersionCache::default(),
            assumed: Default::default(),
            views: SubjectViews::default(),
            parent_configs: ParentConfigs::default(),
            absences: Absences::default(),
            listing: Default::default(),
            is_swept: false.into(),
            backup: Mutex::default(),
            ledger: Ledger::new(if spec.backup.is_some() { Backups::Unread } else { Backups::NotConfigured }),
            allows_link_local: allow_link_local,
            shared_checks: Mutex::default(),
            is_loading: SharedRead::new(),
            max_in_flight,
            implementation: spec.implementation,
            state: Mutex::default(),
            probed: watch::Sender::new(false),
        })
    }

    /// A connection in Observe mode that shares this one's client, rate limit and probe.
    pub async fn read_only(&self) -> Result<Connection> {
        let server = self.server().await?;
        // The URLs were already validated when this connection was opened.
        let allow_link_local = true;
        let copy = Connection {
            client: self.client.clone(),
            management: Management::Observe,
            ..Connection::new(&self.resource, allow_link_local)?
        };
        copy.state().server = Some(server);
        copy.state().ignores_group = self.state().ignores_group;
        copy.probed.send_replace(true);
        Ok(copy)
    }

    /// The number of concurrent drift checks: half of the permits.
    pub fn drift_lanes(&self) -> usize {
        self.max_in_flight.div_ceil(2)
    }

    /// The error that currently blocks all requests, if any.
    pub fn failure(&self) -> Option<RegistryFailure> {
        let suspension = self.ledger.suspension().filter(|suspension| !suspension.allows_reads());
        let state = self.state();
        if let Some(error) = &state.credentials_error {
            return Some(error.clone());
        }
        let is_unavailable = state.breaker.is_open() || state.server.is_none();
        if is_unavailable && let Some(failure) = &state.failure {
            return Some(failure.clone());
        }
        suspension.map(|suspension| suspension.error(&self.resource))
    }

    /// Whether requests can succeed, as far as the last ones show.
    pub(crate) fn is_up(&self) -> bool {
        self.failure().is_none() && self.state().global_error.is_none() && !self.client.is_login_rejected()
    }

    /// Whether a resource still has the spec that this connection was opened with, apart from its policies.
    pub fn serves(&self, resource: &SchemaRegistry) -> bool {
        self.resource.spec.without_policies() == resource.spec.without_policies()
    }

    pub fn is_replica(&self) -> bool {
        self.resource.spec.role == Some(Role::Replica)
    }

    /// Whether the registry is checked for lost schema ids. A replica lacks ids whenever it lags or is refilled, so it
    /// is checked only if it is backed up.
    pub fn watches_ids(&self) -> bool {
        !self.is_replica() || self.resource.spec.backup.is_some()
    }

    /// Suspends the connection, unless it is suspended already. Returns the error to report.
    pub fn suspend(&self, suspension: Suspension) -> RegistryFailure {
        let error = self.ledger.state().suspension.get_or_insert(suspension).error(&self.resource);
        self.status_changed.notify_one();
        error
    }

    /// Records that the registry ignored a request to make an older version the latest.
    pub fn disable_make_latest(&self) {
        if let Some(server) = &mut self.state().server {
            Arc::make_mut(server).capabilities.make_latest = false;
            self.client.learn(server);
        }
    }

    /// Switches to new credentials, or stops all requests. Returns whether that is a change.
    pub fn set_credentials(&self, credentials: Result<Credentials>) -> bool {
        let result =
            credentials.and_then(|new| self.client.set_credentials(new).map_err(|error| self.describe(&error)));
        let mut state = self.state();
        state.deleted_secret = None;
        if let Err(error) = result {
            self.client.clear_credentials();
            let previous = state.credentials_error.replace(error.clone());
            return previous != Some(error);
        }

        // The old certificates may have caused the failures so far.
        state.breaker = Breaker::new();
        state.credentials_error = None;
        true
    }

    /// Keeps the credentials of a deleted Secret for finalizers, until [`Connection::set_credentials`] is called again.
    /// `found_at` is when a read last found the Secret.
    pub(crate) fn set_aside(&self, credentials: Credentials, found_at: Instant) {
        self.state().deleted_secret = Some(DeletedSecret::new(credentials, found_at));
    }

    /// Uses the credentials that were set aside, if the registry resource was deleted together with the Secret.
    pub(crate) fn resume_for_finalizers(&self, registry_deleted_at: Instant) {
        let Some(secret) = self.state().deleted_secret.take() else { return };
        if let Some(credentials) = secret.if_deleted_with(registry_deleted_at, self.timings.deleted_together) {
            self.set_credentials(Ok(credentials));
        }
    }

    pub(crate) fn lacks_credentials(&self) -> bool {
        self.state().credentials_error.is_some()
    }

    /// Records a request's result in the breaker, and converts its error for reporting.
    fn track<T>(&self, result: Result<T, RegistryError>) -> Result<T> {
        self.record(&result);
        result.map_err(|error| self.describe(&error))
    }

    /// Records a request's result in the breaker.
    fn record<T>(&self, result: &Result<T, RegistryError>) {
        let failure = result.as_ref().err().map(|error| self.describe(&error.about_registry()));
        let mut state = self.state();
        state.last_response = Some(Instant::now());
        match result {
            // While Kafka is down only writes time out, so each trial read would close the breaker again. The read-back
            // shows whether the registry is reachable.
            Err(RegistryError::OutcomeUnknown { why: Unknown::NoAnswer(Cause::Timeout), .. }) => {}
            Err(error) if error.hits_breaker() => {
                let was_open = state.breaker.is_open();
                state.breaker.on_failure(Instant::now().into_std(), fastrand::f64());
                state.failure = failure;
                if state.breaker.is_open() && !was_open {
                    tracing::warn!(registry = %self.registry.name, namespace = %self.registry.namespace, %error, "registry is unavailable");
                    self.status_changed.notify_one();
                }
            }
            // Any other error shows that the registry is reachable.
            Err(error) => {
                state.breaker.on_success();
                if matches!(error, RegistryError::Unauthorized { .. }) && state.global_error.is_none() {
                    self.global_stale.notify_one();
                }
            }
            Ok(_) => {
                state.breaker.on_success();
                // Any success ends an outage. Another error may be of that one route, and stays until it is read.
                if state.global_error.take_if(|failure| failure.is_transient() && !failure.is_of_subject).is_some() {
                    self.status_changed.notify_one();
                }
            }
        }
    }

    /// The error for the registry's status. Includes denied reads, which converged resources do not report.
    pub fn reported_failure(&self) -> Option<RegistryFailure> {
        let stopped_writes = || self.ledger.suspension().map(|suspension| suspension.error(&self.resource));
        self.failure().or_else(stopped_writes).or_else(|| self.state().global_error.clone())
    }

    /// Reports a subject's error as registry-wide if reading the global config fails too. A broken gateway is then
    /// reported once, not on every resource.
    pub async fn classify(&self, mut failure: RegistryFailure) -> RegistryFailure {
        if !failure.is_of_subject {
            return failure;
        }
        if self.reported_failure().is_none()
            && let Err(global_error) = self.global().await
        {
            let is_new = self.set_global_failed(global_error);
            if is_new {
                self.status_changed.notify_one();
            }
        }
        failure.is_of_subject = self.reported_failure().is_none();
        failure
    }

    /// Converts an error for reporting, with credentials redacted.
    pub fn describe(&self, error: &RegistryError) -> RegistryFailure {
        if matches!(error, RegistryError::NoClient { .. })
            && let Some(cause) = &self.state().credentials_error
        {
            return cause.clone();
        }
        let name = &self.registry.name;
        RegistryFailure {
            message: sentence!("{registry}: {}", self.client.describe(error), registry = Term::registry(name)),
            ..RegistryFailure::of(name, error)
        }
    }

    /// The server info. Waits for the monitor's first probe.
    pub async fn server(&self) -> Result<Arc<ServerInfo>> {
        // The sender lives in self: waiting cannot fail.
        let _ = self.probed.subscribe().wait_for(|probed| *probed).await;
        if let Some(failure) = self.failure() {
            return Err(failure);
        }
        let Some(server) = self.cached_server() else {
            let message = sentence!("{} has not been reached yet", Term::registry(&self.registry.name));
            let is_transient = true;
            return Err(RegistryFailure::of_registry(Reason::RegistryUnavailable, message, is_transient));
        };
        Ok(server)
    }

    /// Unblocks callers that wait for the first probe, when the monitor task stops.
    pub fn close(&self) {
        self.probed.send_replace(true);
    }

    /// Records a failed read of the global settings. Returns whether the error is new.
    pub fn set_global_failed(&self, failure: RegistryFailure) -> bool {
        let before = self.state().global_error.replace(failure.clone());
        before != Some(failure)
    }

    /// Caches the global settings. Returns whether they changed.
    pub fn set_global(&self, global: GlobalSettings) -> bool {
        let mut state = self.state();
        if state.global_error.take().is_some() {
            self.status_changed.notify_one();
        }
        match &mut state.server {
            Some(server) if server.global != global => {
                Arc::make_mut(server).global = global;
                true
            }
            _ => false,
        }
    }

    /// The server info of the last successful probe.
    pub fn cached_server(&self) -> Option<Arc<ServerInfo>> {
        self.state().server.clone()
    }

    /// Whether the circuit breaker blocks requests.
    pub fn is_breaker_open(&self) -> bool {
        self.state().breaker.is_open()
    }

    pub fn last_response(&self) -> Option<Instant> {
        self.state().last_response
    }

    /// When the next trial call may be made, while the breaker is open.
    pub fn next_trial(&self) -> Option<std::time::Instant> {
        self.state().breaker.next_trial()
    }

    /// Whether a trial call may be made now.
    pub fn may_try(&self) -> bool {
        self.state().breaker.may_call(Instant::now().into_std())
    }

    /// What the registry has said about its identity. None until a probe has succeeded.
    pub fn reported(&self) -> Option<ReportedIdentity> {
        let state = self.state();
        let server = state.server.as_ref()?;
        let may_be_cloud = server.dialect().quirks.may_be_cloud;
        Some(ReportedIdentity {
            cluster_id: server.cluster_id.clone(),
            ignores_group: state.ignores_group,
            may_be_cloud,
        })
    }

    fn state(&self) -> std::sync::MutexGuard<'_, ConnectionState> {
        lock(&self.state)
    }
}

/// Validates the resource's URLs, and builds a client with its limits.
fn build_client(resource: &SchemaRegistry, allow_link_local: bool) -> Result<Client> {
    let spec = &resource.spec;
    let parse = |url: &str| BaseUrl::parse(url).map_err(|error| invalid_url(resource, "spec.urls", error));
    let base = parse(spec.urls.first().map(String::as_str).unwrap_or_default())?;
    let fallbacks: Vec<_> = spec.urls.iter().skip(1).map(|url| parse(url)).collect::<Result<_, _>>()?;

    if !allow_link_local {
        for url in std::iter::once(&base).chain(&fallbacks) {
            reject_link_local(url.url()).map_err(|error| invalid_url(resource, "spec.urls", error))?;
        }
        // A token URL that does not parse has no address to check.
        if let Some(auth) = &spec.auth
            && let Some(oauth2) = &auth.oauth2
            && let Ok(url) = oauth2.token_url.parse()
        {
            reject_link_local(&url).map_err(|error| invalid_url(resource, "spec.auth.oauth2.tokenUrl", error))?;
        }
    }

    let requests_per_second = request_rate(spec.limits.requests_per_second, &base);
    let config = ClientConfig {
        base,
        timeout: Duration::from_secs(u64::from(spec.limits.timeout_seconds.unsigned_abs().max(1))),
        requests_per_second,
        max_reply_bytes: DEFAULT_MAX_REPLY_BYTES,
        fallbacks,
        allow_link_local,
        rate_limit_retries: RATE_LIMIT_RETRIES,
    };
    Ok(Client::new(config))
}

/// The API server fills in the default, which was 100 in earlier releases, so a resource cannot show that it has none.
fn request_rate(declared: i32, url: &BaseUrl) -> u32 {
    let is_default = [100, Limits::default().requests_per_second].contains(&declared);
    if is_default && url.is_confluent_cloud() { CLOUD_RATE.into() } else { declared.unsigned_abs().max(1) }
}

fn invalid_url(resource: &SchemaRegistry, field: &str, why: impl std::fmt::Display) -> RegistryFailure {
    let name = registry_name(&key_of(resource));
    let is_transient = false;
    RegistryFailure::of_registry(Reason::InvalidUrl, format!("{field} of {name}: {why}"), is_transient)
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;
    use crate::registry::Implementation;

    fn connection() -> Connection {
        // Another test may have installed it.
        let _ = crate::registry::tls::crypto_provider().install_default();
        let spec = serde_json::from_value(serde_json::json!({ "urls": ["http://registry:8081"] })).unwrap();
        Connection::new(&SchemaRegistry::new("default", spec), false).unwrap()
    }

    fn server() -> ServerInfo {
        ServerInfo {
            implementation: Implementation::Unknown,
            version: None,
            cluster_id: None,
            capabilities: crate::registry::Capabilities::of(Implementation::Unknown, None),
            global: GlobalSettings { level: None, mode: crate::api::Mode::Readwrite },
        }
    }

    #[test]
    fn denied_read_is_reported_although_the_breaker_is_closed() {
        let connection = connection();
        connection.store_server(server());
        assert_eq!(connection.reported_failure(), None);

        let refused = connection
            .track::<()>(Err(RegistryError::Unauthorized { host: "registry:8081".into(), explanation: None }));
        assert!(connection.set_global_failed(refused.clone().unwrap_err()), "it is new");
        assert!(!connection.set_global_failed(refused.clone().unwrap_err()), "it is not told again");
        assert_eq!((connection.failure(), connection.reported_failure()), (None, refused.err()));
        connection.record(&Ok(()));
        assert!(
            connection.reported_failure().is_some(),
            "another call that passes does not end what a person has to end"
        );
        connection.set_global(server().global);
        assert_eq!(connection.reported_failure(), None);
    }

    #[test]
    fn successful_probe_closes_the_breaker() {
        let connection = connection();
        let down = RegistryError::Unreachable {
            host: "registry:8081".into(),
            cause: crate::registry::Cause::Refused,
            explanation: None,
        };
        for _ in 0..3 {
            connection.record::<()>(&Err(down.clone()));
        }
        assert!(connection.is_breaker_open());
        connection.record(&Ok(()));
        assert!(connection.is_breaker_open(), "one call that ends well was under way before");
        connection.store_server(server());
        assert_eq!((connection.is_breaker_open(), connection.failure()), (false, None));
    }

    #[test]
    fn closing_a_connection_fails_callers_that_wait_for_the_first_probe() {
        let connection = connection();
        let waiting = connection.server();
        futures::pin_mut!(waiting);
        assert!(waiting.as_mut().now_or_never().is_none());

        connection.close();
        let failure = waiting.now_or_never().unwrap().unwrap_err();
        assert!(failure.is_transient(), "looked at again: {failure}");
    }

    #[rstest::rstest]
    #[case("https://psrc-1.eu.aws.confluent.cloud", [20, 20, 70])]
    #[case("https://registry.example.com", [100, 1000, 70])]
    fn either_default_rate_is_lowered_on_confluent_cloud(#[case] url: &str, #[case] expected: [u32; 3]) {
        assert_eq!([100, 1000, 70].map(|declared| request_rate(declared, &BaseUrl::parse(url).unwrap())), expected);
    }
}
