//! Deletion logic shared by Schema and SubjectConfig: who may run a deletion policy, and for how long it is retried.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::api::{Management, Reason};
use crate::reconcile::connection::subject_lock::SubjectGuard;
use crate::reconcile::{
    Connection, Env, Managed, ObjectKey, RegistryFailure, Session, Timings, Writer, key_of, registry_name,
};
use crate::registry::Priority;
use crate::schema::Subject;

/// Why a deletion policy was not carried out.
#[derive(Debug, thiserror::Error)]
pub enum DeletionError {
    /// The resource does not own the data in the registry, so that data is kept.
    #[error("{0}")]
    Keep(String),
    /// The registry resource is gone, or another schema references the subject. This is retried only briefly, in case
    /// other deletions in progress clear the obstacle.
    #[error("{0}")]
    Unable(String),
    /// A request to the registry failed, or its result is not confirmed yet.
    #[error("{0}")]
    Failed(RegistryFailure),
    /// `spec.override` lowered the subject's compatibility level, which is not restored yet. This also delays
    /// `deletionPolicy: Retain`.
    #[error("{0}")]
    Restoring(String),
    /// A user has to act.
    #[error("{0}")]
    Blocked(String),
    /// The policy was carried out, as this message says, but no backup has recorded that yet.
    #[error("{0}")]
    Unrecorded(String),
}

impl From<RegistryFailure> for DeletionError {
    fn from(failure: RegistryFailure) -> DeletionError {
        DeletionError::Failed(failure)
    }
}

impl DeletionError {
    /// The obstacle while a read or a write still has to be confirmed.
    pub fn waiting(message: &str) -> DeletionError {
        DeletionError::Failed(RegistryFailure::transient(Reason::AwaitingReadback, message.to_owned()))
    }

    /// Whether to give up: remove the finalizer and leave the registry unchanged.
    pub fn is_final(&self, waited: Duration, namespace_is_terminating: bool, timings: &Timings) -> bool {
        match self {
            DeletionError::Keep(_) => true,
            _ if namespace_is_terminating => waited >= timings.deletion_short_wait,
            DeletionError::Unable(_) => waited >= timings.deletion_short_wait,
            DeletionError::Failed(_) | DeletionError::Restoring(_) => waited >= timings.deletion_long_wait,
            DeletionError::Blocked(_) | DeletionError::Unrecorded(_) => false,
        }
    }
}

/// Opens a session and locks the subject. `since` is when the deletion began. If it is None, the connection of a
/// deleted registry resource is used for as long as the pool keeps it.
pub async fn open(
    env: &Arc<Env>,
    object: &impl Managed,
    subject: &Subject,
    since: Option<Instant>,
) -> Result<(Session, Writer, SubjectGuard), DeletionError> {
    let registry_key = key_of(object).registry(object.registry_ref());
    let connection = match env.with_registry(&registry_key, |registry| env.connect(registry)) {
        Some(connection) => connection?,
        None => retired_connection(env, object, &registry_key, since)
            .ok_or_else(|| DeletionError::Unable(format!("{} does not exist", registry_name(&registry_key))))?,
    };
    if connection.management == Management::Observe {
        return Err(DeletionError::Keep("the registry is a replica or has management: Observe".into()));
    }
    let (session, writer) = Session::open(env, connection, Priority::Change).await?;
    let guard = session.lock(subject).await;
    Ok((session, writer.on_behalf_of(object), guard))
}

/// Returns the connection of a registry resource deleted together with `object`, as by one `kubectl delete -f`.
fn retired_connection(
    env: &Env,
    object: &impl Managed,
    registry: &ObjectKey,
    deleting_since: Option<Instant>,
) -> Option<Arc<Connection>> {
    let is_terminating = env.is_terminating(&key_of(object).namespace);
    let (connection, deleted_at) = env.connections.retired(registry)?;
    let window = Timings::of(object.meta()).deleted_together;
    let is_deleted_together = is_terminating || deleting_since.is_none_or(|since| since < deleted_at + window);
    if !is_deleted_together {
        return None;
    }

    connection.resume_for_finalizers(deleted_at);
    // This connection no longer reads Secrets, so its error would wrongly advise repairing one. Let the caller report
    // the missing registry resource instead.
    if connection.lacks_credentials() {
        return None;
    }
    Some(connection)
}

/// Like [`open`], if the resource may carry out its policy and no other one claims the subject.
pub async fn open_as_owner<K: Managed>(
    env: &Arc<Env>,
    object: &K,
    subject: &Subject,
    since: Option<Instant>,
) -> Result<(Session, Writer, SubjectGuard), DeletionError> {
    if let Some(by) = env.paused_by(object, object.registry_ref()) {
        return Err(DeletionError::Blocked(format!("{by} is paused")));
    }
    let registry = key_of(object).registry(object.registry_ref());
    env.installation.allows(&registry).map_err(|denied| DeletionError::Keep(denied.to_string()))?;

    let (session, writer, guard) = open(env, object, subject, since).await?;
    match env.authorize(&session.connection.resource, object, subject) {
        Err(denied) if denied.reason == Reason::AccessDenied => return Err(DeletionError::Keep(denied.to_string())),
        result => result?,
    }

    let claimants = env.claimants(K::KIND, subject.without_default_context(), &session.registry_id());
    if claimants.iter().any(|key| env.metadata(K::KIND, key).is_some_and(|meta| meta.deletion_timestamp.is_none())) {
        return Err(DeletionError::Keep(format!("another {:?} claims it", K::KIND)));
    }
    Ok((session, writer, guard))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case(DeletionError::Keep(String::new()), Some(0), Some(0))]
    #[case(DeletionError::Unable(String::new()), Some(20), Some(20))]
    #[case(RegistryFailure::transient(Reason::RegistryUnavailable, String::new()).into(), Some(600), Some(20))]
    #[case(DeletionError::Blocked(String::new()), None, Some(20))]
    fn finalizer_is_released_after_the_timeout_of_its_obstacle(
        #[case] obstacle: DeletionError,
        #[case] alone: Option<u64>,
        #[case] with_namespace: Option<u64>,
    ) {
        let release = |terminating| {
            (0..10_000).find(|seconds| obstacle.is_final(Duration::from_secs(*seconds), terminating, &Timings::REAL))
        };
        assert_eq!((release(false), release(true)), (alone, with_namespace));
    }

    /// Kubernetes needs the other half of the minute to notice the deletion, and then the namespace's emptiness.
    #[test]
    fn last_attempt_in_a_terminating_namespace_ends_within_half_a_minute() {
        let Timings { deletion_short_wait, terminating_attempt, .. } = Timings::REAL;
        assert!(deletion_short_wait + terminating_attempt <= Duration::from_secs(30));
    }
}
