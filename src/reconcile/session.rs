//! Acquires the connection and permit that a reconcile needs.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::connection::Connection;
use super::env::{Env, RunMode};
use super::error::RegistryFailure;
use super::inheritance::Inheritance;
use super::messages::without_values;
use super::state::Memory;
use super::trust;
use crate::api::{Reason, RegistryRef};
use crate::registry::settings::Settings;
use crate::registry::{Permit, Priority, ServerInfo};
use crate::schema::Subject;

/// A registry connection and its concurrency permit, held for one reconcile.
pub struct Session {
    pub connection: Arc<Connection>,
    pub server: Arc<ServerInfo>,
    pub env: Arc<Env>,
    _permit: Permit,
}

impl Session {
    /// Reads the state of a subject's inherited settings. `last_sent` holds the changes of the last write.
    pub async fn inheritance(
        &self,
        subject: &Subject,
        copies: Option<&[String]>,
        is_new: bool,
        last_sent: &mut Settings,
    ) -> Result<Inheritance, RegistryFailure> {
        let scopes = self.connection.track(self.connection.client.scopes(subject).await)?;
        if scopes.as_ref().is_some_and(|scopes| scopes.own.is_none()) {
            last_sent.clear();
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
        trust::check_identity(&self.connection, &self.env, 1).await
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

/// Waits for a permit and the first probe.
pub async fn begin<M>(
    env: &Arc<Env>,
    namespace: &str,
    reference: &RegistryRef,
    priority: Priority,
    state: &mut Memory<M>,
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
    let permit = connection.permits.acquire(priority).await;
    let server = connection.server().await.map_err(NoSession::Unavailable)?;
    trust::check_ready(&connection).await.map_err(NoSession::Unavailable)?;
    Ok(Session { connection, server, env: env.clone(), _permit: permit })
}
