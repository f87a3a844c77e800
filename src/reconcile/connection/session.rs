//! Acquires the connection and permit that a reconcile needs.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::registry_id::RegistryId;
use super::subject_lock::SubjectGuard;
use super::{Connection, governance, trust};
use crate::api::{Reason, RegistryRef, VerdictChoice};
use crate::reconcile::common::messages::without_values;
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::settings::inheritance::Inheritance;
use crate::registry::settings::Settings;
use crate::registry::{Permit, Priority, RegistryError, ServerInfo};
use crate::schema::Subject;

/// A registry connection and its concurrency permit, held for one reconcile.
pub struct Session {
    pub connection: Arc<Connection>,
    pub server: Arc<ServerInfo>,
    /// The checks that a change must pass.
    pub verdict: VerdictChoice,
    pub env: Arc<Env>,
    _permit: Permit,
}

impl Session {
    /// Waits for a permit and the first probe.
    pub async fn open(
        env: &Arc<Env>,
        connection: Arc<Connection>,
        priority: Priority,
    ) -> Result<Session, RegistryFailure> {
        let permit = connection.permits.acquire(priority).await;
        let server = connection.server().await?;
        let (server, verdict) = governance::terms(env, &connection.resource, server)?;
        trust::check_ready(&connection).await?;
        Ok(Session { connection, server, verdict, env: env.clone(), _permit: permit })
    }

    pub fn registry_id(&self) -> RegistryId {
        self.env.registry_id(&self.connection.resource)
    }

    pub async fn lock(&self, subject: &Subject) -> SubjectGuard {
        self.env.subject_locks.acquire(self.registry_id().lock_keys(), subject).await
    }

    /// In a dry run, the supported settings that a subject's SubjectConfig would apply before its Schema.
    pub fn planned_settings(&self, subject: &Subject) -> Settings {
        if self.env.mode != RunMode::OneShot || !self.connection.client.has_settings() {
            return Settings::new();
        }
        let owners = self.env.claimants(
            crate::api::ManagedKind::SubjectConfig,
            subject.without_default_context(),
            &self.registry_id(),
        );
        let spec = owners.first().and_then(|key| self.env.with_config(key, |it| it.spec.clone()));
        let all = spec.into_iter().flat_map(|it| {
            [
                ("compatibilityPolicy", it.compatibility_policy),
                ("compatibilityGroup", it.compatibility_group),
                ("mode", it.mode.map(|mode| mode.to_string())),
            ]
        });
        all.filter_map(|(name, value)| Some((name.to_owned(), value?.into()))).collect()
    }

    /// Turns a rejected write into an error. `action` completes "cannot …".
    pub fn accepted(
        &self,
        action: &str,
        result: Result<crate::registry::admin::Written, RegistryError>,
    ) -> Result<(), RegistryFailure> {
        use crate::registry::admin::Written;
        let why = match self.connection.track(result)? {
            Written::Done | Written::Absent => return Ok(()),
            Written::Referenced => "another schema references it, possibly a soft-deleted one".to_owned(),
            Written::Rejected(why) => why,
        };
        Err(RegistryFailure::permanent(
            Reason::RegistryError,
            format!("registry {:?} cannot {action}: {why}", self.connection.registry.name),
        ))
    }

    /// Reads the state of a subject's inherited settings. `last_sent` holds the changes of the last write; `declared`
    /// settings are not copied.
    pub async fn inheritance(
        &self,
        subject: &Subject,
        copies: Option<&[String]>,
        is_new: bool,
        last_sent: &mut Settings,
        declared: &Settings,
    ) -> Result<Inheritance, RegistryFailure> {
        let mut scopes = self.connection.track(self.connection.client.scopes(subject).await)?;
        if scopes.as_ref().is_some_and(|scopes| scopes.own.is_none()) {
            last_sent.clear();
        }
        for scope in scopes.iter_mut().flat_map(|it| it.own.iter_mut().chain([&mut it.parent])) {
            scope.retain(|name, _| !declared.contains_key(name));
        }
        Ok(Inheritance::of(scopes, copies, is_new).unless_ignored(last_sent))
    }

    /// Must pass before every write: the registry is ready, and still has the versions that were recorded.
    pub async fn check_writable(&self) -> Result<(), RegistryFailure> {
        if self.env.mode == RunMode::OneShot {
            let message = "a dry run cannot write to the registry".to_owned();
            return Err(RegistryFailure {
                reason: Reason::RegistryReadOnly,
                message,
                passes: false,
                is_of_subject: false,
            });
        }
        trust::check_ready(&self.connection).await?;
        trust::check_intact(&self.connection, &self.env).await
    }

    /// Runs CPU-heavy work on a blocking thread, one job per registry. Returns None if it panicked.
    pub async fn blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
        let _own = self.connection.comparing.acquire().await;
        let _shared = self.env.parsers.acquire().await;
        tokio::task::spawn_blocking(work).await.ok()
    }
}

/// Why there is no session.
pub enum NoSession {
    /// The registry resource does not exist.
    NotFound { missed_for: Duration },
    /// The registry is unavailable or misconfigured.
    Unavailable(RegistryFailure),
}

/// Opens a session with the registry that a resource references.
pub async fn begin<M>(
    env: &Arc<Env>,
    namespace: &str,
    reference: &RegistryRef,
    priority: Priority,
    state: &mut ObjectState<M>,
) -> Result<Session, NoSession> {
    let Some(resource) = env.registry(namespace, reference) else {
        return Err(NoSession::NotFound { missed_for: state.missed_for(Instant::now(), env.mode) });
    };
    state.missed_since = None;
    let resource = resource.0.as_ref().map_err(|invalid| {
        let message = format!("cannot decode SchemaRegistry {:?}: {}", reference.name, without_values(&invalid.error));
        NoSession::Unavailable(RegistryFailure {
            reason: Reason::InvalidResource,
            message,
            passes: false,
            is_of_subject: false,
        })
    })?;
    let connection = env.connect(resource).map_err(NoSession::Unavailable)?;
    let session = Session::open(env, connection, priority).await.map_err(NoSession::Unavailable)?;
    // Otherwise a Schema of the same apply could be registered under the previous global level.
    if env.mode == RunMode::Continuous && session.connection.global_pending.load(std::sync::atomic::Ordering::Relaxed) {
        let message = format!("waiting for spec.global of registry {:?} to be applied", reference.name);
        return Err(NoSession::Unavailable(RegistryFailure {
            reason: Reason::WaitingForConfig,
            message,
            passes: true,
            is_of_subject: false,
        }));
    }
    Ok(session)
}
