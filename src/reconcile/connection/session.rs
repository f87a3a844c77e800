//! Acquires the connection and permit that a reconcile needs.

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use tokio::time::Instant;

use super::governance;
use super::id_check::guard;
use super::registry_id::RegistryId;
use super::subject_lock::SubjectGuard;
use crate::api::{Reason, VerdictChoice, condition, find_condition};
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::common::messages::without_values;
use crate::reconcile::{Claim, Connection, Env, Managed, ObjectState, RegistryFailure, Result, Writer, key_of};
use crate::registry::admin::{Section, SettingsScope};
use crate::registry::products::Merging;
use crate::registry::products::Quirks;
use crate::registry::profile::ChosenProfile;
use crate::registry::settings::Settings;
use crate::registry::{Permit, Priority, ServerInfo};
use crate::schema::Subject;

/// A registry connection and its concurrency permit, held for one reconcile.
pub struct Session {
    pub connection: Arc<Connection>,
    pub server: Arc<ServerInfo>,
    /// Whose compatibility check a change must pass: the registry's, or also the operator's own.
    pub verdict: VerdictChoice,
    pub env: Arc<Env>,
    began: Instant,
    _permit: Permit,
}

impl Session {
    /// Waits for a permit and the first probe.
    pub async fn open(env: &Arc<Env>, connection: Arc<Connection>, priority: Priority) -> Result<(Session, Writer)> {
        let permit = connection.permits.acquire(priority).await;
        let server = connection.server().await?;
        // A ClusterSchemaRegistry for the same registry may make the checks stricter.
        let (server, verdict) = governance::terms(env, &connection.resource, server)?;
        guard::expect_readable(&connection).await?;
        let writer = Writer::new(connection.clone(), env.clone());
        Ok((Session { connection, server, verdict, env: env.clone(), began: Instant::now(), _permit: permit }, writer))
    }

    pub fn registry_id(&self) -> RegistryId {
        self.env.registry_id(&self.connection.resource)
    }

    /// The config that a subject inherits if it has none of its own. None if the account may not read that scope.
    pub(crate) async fn parent_config(&self, subject: &Subject) -> Result<Option<Settings>> {
        let connection = &self.connection;
        let context = if connection.has_contexts() { subject.context() } else { None };
        let read = connection.inherited(Section::Config, context.map_or(SettingsScope::Global, SettingsScope::Context));
        // A write that may copy these settings needs a read from after this session began, and so does the operator.
        let may_copy = self.env.run.carries_out_plans && self.quirks().merging != Merging::Always;
        let since = (may_copy || self.env.run.watches_resources).then_some(self.began);
        connection.parent_configs.get(context, since, Box::pin(read)).await
    }

    /// The compatibility rules of this registry's product and release.
    pub fn profile(&self) -> ChosenProfile {
        self.server.dialect().profile
    }

    pub(crate) fn quirks(&self) -> Quirks {
        self.server.dialect().quirks
    }

    pub async fn lock(&self, subject: &Subject) -> SubjectGuard {
        self.env.subject_locks.acquire(self.registry_id().lock_keys(), subject).await
    }

    /// False if the resource was edited, deleted, paused or denied since its reconcile began.
    pub fn may_write(&self, object: &impl Managed, subject: &Subject) -> bool {
        self.env.is_current(object, &self.connection)
            && self.env.authorize(&self.connection.resource, object, subject).is_ok()
    }

    /// Runs CPU-heavy work on a blocking thread, one job per registry. Returns None if it panicked.
    pub async fn blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
        let _registry_permit = self.connection.comparing.acquire().await;
        let _global_permit = self.env.parsers.acquire().await;
        tokio::task::spawn_blocking(work).await.ok()
    }
}

/// Why a reconcile does not read its subject.
#[derive(Clone, Debug)]
pub enum NoSession {
    /// Another reconcile follows, for example because the resource has changed meanwhile.
    Outdated,
    /// The first probe revealed the registry's identity, and with it another owner.
    Conflict(Claim),
    /// The registry resource does not exist.
    NotFound { missed_for: Duration },
    /// The registry is unavailable or misconfigured, or access is denied.
    Unavailable(RegistryFailure),
}

/// Opens a session with a resource's registry, and locks its subject if it is the owner and has access.
/// `conditions` are those of its status.
pub async fn begin<K: Managed, M>(
    env: &Arc<Env>,
    object: &K,
    conditions: &[Condition],
    subject: &Subject,
    priority: Priority,
    state: &mut ObjectState<M>,
) -> Result<(Session, Writer, SubjectGuard), NoSession> {
    let key = key_of(object);
    let name = &object.registry_ref().name;
    let Some(resource) = env.registry(&key.namespace, object.registry_ref()) else {
        return Err(NoSession::NotFound { missed_for: state.missed_for(Instant::now(), env.run) });
    };
    state.missed_since = None;
    let resource = resource.0.as_ref().map_err(|invalid| {
        let message = format!("cannot decode SchemaRegistry {name:?}: {}", without_values(&invalid.error));
        let is_transient = false;
        NoSession::Unavailable(RegistryFailure::of_registry(Reason::InvalidResource, message, is_transient))
    })?;

    let connection = env.connect(resource).map_err(NoSession::Unavailable)?;
    let (session, writer) = Session::open(env, connection, priority).await.map_err(NoSession::Unavailable)?;
    // Wait for `spec.global`, or a Schema that was applied with it could be registered under the old global level.
    if env.run.watches_resources && session.connection.global_pending.load(std::sync::atomic::Ordering::Relaxed) {
        // Every restart passes through this wait, and its end enqueues the resource.
        if has_verdict(conditions, object.meta().generation) {
            return Err(NoSession::Outdated);
        }
        let message = sentence!("waiting for spec.global of {registry} to be applied", registry = Term::registry(name));
        let is_transient = true;
        let failure = RegistryFailure::of_registry(Reason::WaitingForConfig, message, is_transient);
        return Err(NoSession::Unavailable(failure));
    }

    // The resource, the subject's owner and the access rules may change during the waits, so they are checked last.
    let guard = session.lock(subject).await;
    if !env.is_current(object, &session.connection) {
        return Err(NoSession::Outdated);
    }
    if let conflict @ Claim::Conflict { .. } = env.claim(K::KIND, &key) {
        return Err(NoSession::Conflict(conflict));
    }
    env.authorize(&session.connection.resource, object, subject).map_err(NoSession::Unavailable)?;
    Ok((session, writer.on_behalf_of(object), guard))
}

/// Whether Ready is about this generation, and not only about the way to the registry.
fn has_verdict(conditions: &[Condition], generation: Option<i64>) -> bool {
    const WITHOUT_VERDICT: [Reason; 5] = [
        Reason::Progressing,
        Reason::Paused,
        Reason::WaitingForConfig,
        Reason::RegistryNotFound,
        Reason::RegistryUnavailable,
    ];
    find_condition(conditions, condition::READY).is_some_and(|ready| {
        ready.observed_generation == generation && WITHOUT_VERDICT.iter().all(|reason| ready.reason != reason.as_str())
    })
}
