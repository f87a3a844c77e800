//! The client of one registry: its settings and detected capabilities. The requests are in sibling modules.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use prometheus_client::metrics::histogram::Histogram;

use super::answers::Answers;
use super::auth::{Channel, Credentials};
use super::base_url::BaseUrl;
use super::calls::{CallCount, CallCounts};
use super::error::RegistryError;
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
pub struct Submission<'a> {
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

/// Whether a register request has to pass the registry's checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Checks {
    /// It has to.
    Enforced,
    /// It asks to skip them, with `force=true`.
    Skipped,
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
    /// The index of the URL in use. It changes only on failure, so reads go to the node that accepted the last write.
    pub active_url: AtomicUsize,
    /// None while there are no usable credentials.
    channel: RwLock<Option<Arc<Channel>>>,
    pub bucket: Bucket,
    pub is_for_a_command: AtomicBool,
    /// Whether the listing of a registry that has no pages has exceeded the size limit.
    pub is_listing_too_large: AtomicBool,
    /// Whether the listing of a subject's versions was denied or has failed, so that it is not worth trying again.
    pub has_history_listing_failed: AtomicBool,
    pub gate: std::sync::OnceLock<WriteGate>,
    /// Set only for the dry runs of a command.
    pub answers: std::sync::OnceLock<Arc<Answers>>,
    latency: Histogram,
    pub counts: CallCounts,
    dialect: RwLock<Dialect>,
    capabilities: RwLock<Capabilities>,
    is_probed: AtomicBool,
}

impl Client {
    /// A client that sends nothing until [`Client::set_credentials`] is called.
    pub fn new(config: ClientConfig) -> Client {
        let inner = Inner {
            bucket: Bucket::new(config.requests_per_second),
            is_for_a_command: false.into(),
            is_listing_too_large: false.into(),
            has_history_listing_failed: false.into(),
            config,
            active_url: AtomicUsize::new(0),
            gate: Default::default(),
            answers: Default::default(),
            latency: Histogram::new([0.005, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0]),
            channel: RwLock::default(),
            counts: CallCounts::default(),
            dialect: RwLock::new(Dialect::of(Implementation::Unknown, None)),
            is_probed: false.into(),
            capabilities: RwLock::new(Capabilities::of(Implementation::Unknown, None)),
        };
        Client { inner: Arc::new(inner), write_requests: None }
    }

    /// A clone that records its write requests in `write_requests`.
    pub(crate) fn recording(&self, write_requests: WriteRequests) -> Client {
        Client { inner: self.inner.clone(), write_requests: Some(write_requests) }
    }

    /// Uses these credentials, on new connections, for all further requests.
    pub fn set_credentials(&self, credentials: Credentials) -> Result<(), RegistryError> {
        let channel = Channel::new(credentials, self.inner.config.timeout, self.inner.config.allow_link_local)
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

    /// The message for an error of this client, with advice if its URL looks wrong.
    pub(crate) fn describe(&self, error: &RegistryError) -> String {
        format!("{error}{}", self.url_advice(error))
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

    /// Adapts later requests to the probed product and release.
    pub fn learn(&self, facts: &ServerInfo) {
        self.update(|known| *known = facts.capabilities);
        *self.inner.dialect.write().unwrap_or_else(PoisonError::into_inner) = facts.dialect();
        self.inner.is_probed.store(true, Ordering::Relaxed);
    }

    /// Whether a probe has succeeded, which shows that the URL is right.
    pub(super) fn is_probed(&self) -> bool {
        self.inner.is_probed.load(Ordering::Relaxed)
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

    /// Sends a read only if `answers` lacks it. They must be closed before a write.
    pub(crate) fn share_answers(&self, answers: Arc<Answers>) {
        let _ = self.inner.answers.set(answers);
    }

    /// The duration of requests, in seconds.
    pub(crate) fn latency(&self) -> &Histogram {
        &self.inner.latency
    }

    /// The request counters.
    pub fn counts(&self) -> Vec<CallCount> {
        self.inner.counts.snapshot()
    }

    /// The first URL of the registry.
    pub fn base(&self) -> &BaseUrl {
        &self.inner.config.base
    }

    pub(super) fn update(&self, change: impl FnOnce(&mut Capabilities)) {
        change(&mut self.inner.capabilities.write().unwrap_or_else(PoisonError::into_inner));
    }
}
