//! The client of one registry: its settings and detected capabilities. The requests are in sibling modules.

use std::collections::HashMap;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use prometheus_client::metrics::histogram::Histogram;

use super::answers::Answers;
use super::auth::{Channel, Credentials};
use super::base_url::BaseUrl;
use super::calls::{CallCounts, Endpoint, Outcome};
use super::error::RegistryError;
use super::features::Features;
use super::gate::WriteGate;
use super::limits::Bucket;
use super::products::{Capabilities, Dialect, Implementation};
use super::server_info::ServerInfo;
use super::write_requests::WriteRequests;
use crate::api::{ReferenceStatus, SchemaType};

/// The default response size limit, 4 MiB. Registries limit schemas to about 1 MB.
pub const DEFAULT_MAX_REPLY_BYTES: usize = 4 << 20;

/// The settings of a client.
#[derive(Clone, Debug)]
pub struct ClientConfig {
    /// The registry's base URL.
    pub base: BaseUrl,
    /// The timeout of a whole request, including connecting.
    pub timeout: Duration,
    /// The rate limit, including retries; at least 1.
    pub requests_per_second: u32,
    /// The response size limit.
    pub max_reply_bytes: usize,
}

/// Settings in addition to [`ClientConfig`], which is public and cannot gain fields.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClientOptions {
    /// Further URLs of the same registry, in failover order.
    pub fallbacks: Vec<BaseUrl>,
    /// Whether host names may resolve to link-local addresses.
    pub allow_link_local: bool,
    /// How often a request is repeated after HTTP 429.
    pub rate_limit_retries: u32,
}

/// A schema to look up, check or register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// Its format.
    pub schema_type: SchemaType,
    /// Its text.
    pub text: Arc<str>,
    /// The `normalize` parameter. None leaves it to the registry's config.
    pub normalize: Option<bool>,
}

/// A candidate with its references.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Submission<'a> {
    pub candidate: &'a Candidate,
    pub references: &'a [ReferenceStatus],
    /// `metadata` and `ruleSet`, for a register or check request.
    pub contract: Option<&'a serde_json::Map<String, serde_json::Value>>,
}

impl<'a> From<&'a Candidate> for Submission<'a> {
    fn from(candidate: &'a Candidate) -> Self {
        Submission { candidate, references: &[], contract: None }
    }
}

/// The handling of a schema that the subject already contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    /// It keeps its version.
    Append,
    /// It becomes the latest version (`version: -1`), where the registry can do that.
    MakeLatest,
}

/// The REST client of one registry. Clones share connections, limits, counters and capabilities.
#[derive(Clone, Debug)]
pub struct Client {
    pub(super) inner: Arc<Inner>,
    pub(super) write_requests: Option<WriteRequests>,
}

#[derive(Debug)]
pub(super) struct Inner {
    pub config: ClientConfig,
    pub options: ClientOptions,
    /// The index of the URL in use. It changes only on failure, so reads go to the node that accepted the last write.
    pub active_url: AtomicUsize,
    /// None while there are no usable credentials.
    channel: RwLock<Option<Arc<Channel>>>,
    /// The last connection or authentication error of each host, with a more specific message.
    explanations: RwLock<HashMap<String, (RegistryError, String)>>,
    pub bucket: Bucket,
    pub is_for_a_command: std::sync::atomic::AtomicBool,
    /// Whether the listing of a registry that has no pages has exceeded the size limit.
    pub is_listing_too_large: std::sync::atomic::AtomicBool,
    pub gate: std::sync::OnceLock<WriteGate>,
    /// Set only for a command that never writes.
    pub answers: std::sync::OnceLock<Arc<Answers>>,
    latency: Histogram,
    pub counts: Arc<CallCounts>,
    pub endpoint_counts: std::sync::Mutex<HashMap<(Endpoint, Outcome), u64>>,
    capabilities: RwLock<Capabilities>,
    dialect: RwLock<Dialect>,
    /// None until they have been detected.
    features: RwLock<Option<Features>>,
}

impl Client {
    /// An anonymous client for one URL. Makes no request.
    pub fn new(config: ClientConfig) -> Result<Client, RegistryError> {
        let client = Client::with_options(config, ClientOptions { allow_link_local: true, ..ClientOptions::default() });
        client.set_credentials(Credentials::default())?;
        Ok(client)
    }

    /// A client that sends nothing until [`Client::set_credentials`] is called.
    pub(crate) fn with_options(config: ClientConfig, options: ClientOptions) -> Client {
        let inner = Inner {
            bucket: Bucket::new(config.requests_per_second),
            is_for_a_command: false.into(),
            is_listing_too_large: false.into(),
            config,
            options,
            active_url: AtomicUsize::new(0),
            gate: Default::default(),
            answers: Default::default(),
            latency: Histogram::new([0.005, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0]),
            channel: RwLock::default(),
            explanations: RwLock::default(),
            counts: Arc::default(),
            endpoint_counts: Default::default(),
            dialect: RwLock::new(Dialect::of(Implementation::Unknown, None)),
            features: RwLock::default(),
            capabilities: RwLock::new(Capabilities::of(Implementation::Unknown, None)),
        };
        Client { inner: Arc::new(inner), write_requests: None }
    }

    /// A clone that records its write requests in `write_requests`.
    pub(crate) fn recording(&self, write_requests: WriteRequests) -> Client {
        Client { inner: self.inner.clone(), write_requests: Some(write_requests) }
    }

    /// Uses these credentials, on new connections, for all further requests.
    pub(crate) fn set_credentials(&self, credentials: Credentials) -> Result<(), RegistryError> {
        let channel = Channel::new(credentials, self.inner.config.timeout, self.inner.options.allow_link_local)
            .map_err(|error| self.unusable(&error.to_string()))?;
        *self.inner.channel.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(channel));
        Ok(())
    }

    /// Stops all requests until credentials are set again.
    pub(crate) fn clear_credentials(&self) {
        *self.inner.channel.write().unwrap_or_else(PoisonError::into_inner) = None;
    }

    pub(super) fn channel(&self) -> Result<Arc<Channel>, RegistryError> {
        let channel = self.inner.channel.read().unwrap_or_else(PoisonError::into_inner).clone();
        channel.ok_or_else(|| self.unusable("its credentials are not available"))
    }

    /// Whether the registry or the token endpoint has rejected the current credentials, and not accepted them since.
    pub(crate) fn is_login_rejected(&self) -> bool {
        self.channel().is_ok_and(|channel| channel.suspension().is_unresolved())
    }

    fn unusable(&self, why: &str) -> RegistryError {
        RegistryError::NoClient { host: self.base().host_and_port(), why: crate::registry::text::one_line(why) }
    }

    /// The message for an error of this client, with the specific cause and fix where they are known.
    pub(crate) fn describe(&self, error: &RegistryError) -> String {
        let explanations = self.inner.explanations.read().unwrap_or_else(PoisonError::into_inner);
        let explained = explanations.values().find(|(known, _)| known == error);
        explained.map_or_else(|| format!("{error}{}", self.url_advice(error)), |(_, message)| message.clone())
    }

    /// Apicurio serves Confluent's API below a prefix, and answers "not found" or with its console elsewhere.
    fn url_advice(&self, error: &RegistryError) -> &'static str {
        let path = self.base().path();
        if self.is_probed() || !matches!(error, RegistryError::UnexpectedReply { .. }) {
            ""
        } else if path.contains("/apis/registry") {
            "; /apis/registry is Apicurio's native API, so end the URL in /apis/ccompat/v7 instead"
        } else if error.is_missing_route() && ["", "/apis", "/ui"].contains(&path) {
            "; for Apicurio, the URL ends in /apis/ccompat/v7"
        } else {
            ""
        }
    }

    /// Records the message that [`Client::describe`] returns for `error`. The public error type has no field for it.
    pub(super) fn explained(&self, host: &str, error: RegistryError, message: String) -> RegistryError {
        let mut explanations = self.inner.explanations.write().unwrap_or_else(PoisonError::into_inner);
        explanations.insert(host.to_owned(), (error.clone(), message));
        error
    }

    /// Adapts later requests to the probed product and release.
    pub fn learn(&self, facts: &ServerInfo) {
        self.update(|known| *known = facts.capabilities);
        *self.inner.dialect.write().unwrap_or_else(PoisonError::into_inner) = facts.dialect();
    }

    /// Records the result of [`Client::detect_features`].
    pub(crate) fn learn_features(&self, features: Features) {
        *self.inner.features.write().unwrap_or_else(PoisonError::into_inner) = Some(features);
    }

    /// Whether a probe has succeeded, which shows that the URL is right.
    pub(super) fn is_probed(&self) -> bool {
        self.inner.features.read().unwrap_or_else(PoisonError::into_inner).is_some()
    }

    pub(crate) fn features(&self) -> Features {
        let detected = *self.inner.features.read().unwrap_or_else(PoisonError::into_inner);
        detected.unwrap_or_else(|| self.dialect().features)
    }

    pub(crate) fn dialect(&self) -> Dialect {
        *self.inner.dialect.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// The known capabilities of the registry.
    pub fn capabilities(&self) -> Capabilities {
        *self.inner.capabilities.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes every further write depend on a gate.
    pub(crate) fn require(&self, gate: WriteGate) {
        let _ = self.inner.gate.set(gate);
    }

    /// Sends a read only if `answers` lacks it. No write may follow, because it would not change them.
    pub(crate) fn share_answers(&self, answers: Arc<Answers>) {
        let _ = self.inner.answers.set(answers);
    }

    /// The duration of requests, in seconds.
    pub(crate) fn latency(&self) -> &Histogram {
        &self.inner.latency
    }

    /// The request counters.
    pub fn counts(&self) -> Arc<CallCounts> {
        self.inner.counts.clone()
    }

    /// All request counters, by method, path template and outcome.
    pub(crate) fn labelled_counts(&self) -> Vec<(&'static str, &'static str, &'static str, u64)> {
        let mut all = crate::sync::lock(&self.inner.endpoint_counts).clone();
        for it in self.inner.counts.snapshot() {
            *all.entry((Endpoint(it.route.method(), it.route.template()), it.outcome)).or_default() += it.count;
        }
        all.into_iter()
            .map(|((Endpoint(method, path), outcome), count)| (method, path, outcome.as_str(), count))
            .collect()
    }

    /// The first URL of the registry.
    pub fn base(&self) -> &BaseUrl {
        &self.inner.config.base
    }

    pub(super) fn update(&self, change: impl FnOnce(&mut Capabilities)) {
        change(&mut self.inner.capabilities.write().unwrap_or_else(PoisonError::into_inner));
    }
}
