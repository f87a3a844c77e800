//! Carries out deletion policies: deletes a Schema's subject, or resets a SubjectConfig's settings.

use std::sync::Arc;
use std::time::Duration;

use super::object::{key_of, registry_name};
use crate::api::{DeletionPolicy, Level, ManagedKind, Management, Reason, Schema, SubjectConfig};
use crate::reconcile::connection::data_loss;
use crate::reconcile::connection::session::Session;
use crate::reconcile::connection::subject_lock::SubjectGuard;
use crate::reconcile::env::Env;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::index::authorize::Managed;
use crate::reconcile::index::dependencies::subject_of;
use crate::reconcile::settings::converge as settings;
use crate::reconcile::settings::inheritance::is_unchanged_copy;
use crate::registry::Priority;
use crate::registry::admin::{LEVEL, MODE, Scope, Section, Written};
use crate::schema::Subject;

/// The time for resources that are deleted together to go. Short enough for a namespace to end within a minute.
const SHORT_WAIT: Duration = Duration::from_secs(20);
/// The time for a registry to recover.
const LONG_WAIT: Duration = Duration::from_secs(600);

/// Why a deletion policy was not carried out.
#[derive(Debug, thiserror::Error)]
pub enum Obstacle {
    /// The registry's content is not this resource's to delete.
    #[error("{0}")]
    Keep(String),
    /// Unlikely to change, unless other deletions are in progress.
    #[error("{0}")]
    Unable(String),
    #[error("{}", .0.message)]
    Failed(RegistryFailure),
    /// A user has to act.
    #[error("{0}")]
    Blocked(String),
}

impl From<RegistryFailure> for Obstacle {
    fn from(failure: RegistryFailure) -> Obstacle {
        Obstacle::Failed(failure)
    }
}

impl Obstacle {
    /// Whether to release the resource and leave the registry as it is.
    pub fn is_final(&self, waited: Duration, namespace_is_terminating: bool) -> bool {
        match self {
            Obstacle::Keep(_) => true,
            _ if namespace_is_terminating => waited >= SHORT_WAIT,
            Obstacle::Unable(_) => waited >= SHORT_WAIT,
            Obstacle::Failed(_) => waited >= LONG_WAIT,
            Obstacle::Blocked(_) => false,
        }
    }
}

/// Opens a session and locks the subject, even if the registry resource has just been deleted.
pub async fn open(
    env: &Arc<Env>,
    object: &impl Managed,
    subject: &Subject,
) -> Result<(Session, SubjectGuard), Obstacle> {
    let key = key_of(object).registry(object.registry_ref());
    let connection = match env.resources.registry(&key).as_ref().and_then(|it| it.0.as_ref().ok()) {
        Some(registry) => env.connect(registry)?,
        None => env
            .connections
            .retired(&key)
            .ok_or_else(|| Obstacle::Unable(format!("{} does not exist", registry_name(&key))))?,
    };
    if connection.management == Management::Observe {
        return Err(Obstacle::Keep("the registry is a replica or has management: Observe".into()));
    }
    let session = Session::open(env, connection, Priority::Change).await?;
    let guard = session.lock(subject).await;
    Ok((session, guard))
}

/// Like [`open`], if the resource may carry out its policy and no other one claims the subject.
async fn open_as_owner(
    env: &Arc<Env>,
    object: &impl Managed,
    subject: &Subject,
) -> Result<(Session, SubjectGuard), Obstacle> {
    if let Some(by) = env.paused_by(object, object.registry_ref()) {
        return Err(Obstacle::Blocked(format!("{by} is paused")));
    }
    let registry = key_of(object).registry(object.registry_ref());
    env.installation.allows(&registry).map_err(|denied| Obstacle::Keep(denied.message))?;
    let (session, guard) = open(env, object, subject).await?;
    env.authorize(&session.connection.resource, object, subject).map_err(|denied| Obstacle::Keep(denied.message))?;
    let kind = object.request(subject).kind;
    let stays = |key| match kind {
        ManagedKind::Schema => env.with_schema(key, |it| it.metadata.deletion_timestamp.is_none()),
        ManagedKind::SubjectConfig => env.with_config(key, |it| it.metadata.deletion_timestamp.is_none()),
    };
    let claimants = env.claimants(kind, subject.without_default_context(), &session.registry_id());
    if claimants.iter().any(|key| stays(key) == Some(true)) {
        return Err(Obstacle::Keep(format!("another {kind:?} claims it")));
    }
    Ok((session, guard))
}

/// Deletes the subject of a Schema that was read from the API server. Returns the event message.
pub async fn delete_subject(schema: &Schema, env: &Arc<Env>) -> Result<String, Obstacle> {
    let status = schema.status.as_ref().filter(|status| status.observed_uid == schema.metadata.uid);
    let (Some(applied), Some(subject)) = (status.and_then(|it| it.last_applied.as_ref()), subject_of(schema)) else {
        return Err(Obstacle::Keep("this resource has no record of registering or adopting it".into()));
    };
    let (session, _guard) = open_as_owner(env, schema, &subject).await?;
    let (connection, client) = (&session.connection, &session.connection.client);
    let permanent = schema.spec.deletion_policy == Some(DeletionPolicy::HardDelete);
    session.check_writable().await?;
    let referrers = connection.track(client.referrers(&subject).await)?;
    // This read also fails for an alias, whose deletion would delete its target.
    let latest = connection.track(client.latest(&subject).await)?;
    let version = match &latest {
        Some(latest) => Some(latest.version.number()),
        // An earlier attempt may have ended between the two deletes.
        None if permanent => connection.track(client.highest_version(&subject).await)?,
        None => None,
    };
    let Some(version) = version else { return Ok(format!("subject {:?} is already deleted", subject.as_str())) };
    if version != applied.version
        || latest.is_some_and(|it| it.id.0 != applied.id)
        || !data_loss::is_intact(schema, connection).await?
    {
        return Err(Obstacle::Keep(format!(
            "its latest version ({version}) is not the one that this resource applied"
        )));
    }
    if !referrers.is_empty() {
        let names: Vec<_> = referrers.iter().map(|it| format!("{it:?}")).collect();
        return Err(Obstacle::Blocked(format!(
            "it is referenced by {}, which must be deleted first",
            names.join(", ")
        )));
    }
    for is_permanent in [false, true].into_iter().take(1 + usize::from(permanent)) {
        let result = client.delete_subject(&subject, is_permanent).await;
        let is_referenced = result == Ok(Written::Referenced);
        let action = if is_permanent { "permanently delete the soft-deleted subject" } else { "delete it" };
        session
            .accepted(action, result)
            .map_err(|it| if is_referenced { Obstacle::Unable(it.message) } else { it.into() })?;
    }
    // Karapace answers "not found" to an account that may not delete.
    if connection.track(client.latest(&subject).await)?.is_some() {
        return Err(RegistryFailure::transient(
            Reason::AwaitingReadback,
            "the registry still returns it; check the account's permissions".into(),
        )
        .into());
    }
    Ok(format!("{} subject {:?}", if permanent { "permanently deleted" } else { "soft-deleted" }, subject.as_str()))
}

/// Restores the inherited value of each setting that still has the declared one. Returns the event message.
pub async fn reset_config(config: &SubjectConfig, env: &Arc<Env>) -> Result<String, Obstacle> {
    let status = config.status.clone().unwrap_or_default();
    let Some(subject) = status.compatibility.and(status.subject).and_then(|it| Subject::parse(&it).ok()) else {
        return Err(Obstacle::Keep("this resource was never applied".into()));
    };
    let (session, _guard) = open_as_owner(env, config, &subject).await?;
    let (client, scope) = (&session.connection.client, Scope::Subject(&subject));
    let mut ours = settings::declared(&config.spec);
    let mut actual = settings::read(&session, scope, &ours).await?;
    let changed = settings::changes(&ours, &actual);
    ours.retain(|name, _| {
        !changed.contains_key(name) && actual.contains_key(name) && settings::is_supported(&session, name)
    });
    if ours.is_empty() {
        return Err(Obstacle::Keep("no setting has the declared value".into()));
    }
    let message =
        format!("reset {} of subject {:?}", ours.keys().cloned().collect::<Vec<_>>().join(", "), subject.as_str());
    session.check_writable().await?;
    if ours.remove(MODE).is_some() {
        session.accepted("reset the mode", client.delete_settings(Section::Mode, scope).await)?;
    }
    if ours.is_empty() {
        return Ok(message);
    }
    let (parent, copies) =
        (settings::inherited(&session, &subject).await?, status.inherited_settings.unwrap_or_default());
    actual.retain(|name, value| {
        name != MODE
            && settings::is_supported(&session, name)
            && !ours.contains_key(name)
            && !is_unchanged_copy(&copies, name, value)
    });
    if actual.is_empty() {
        let level = parent.get(LEVEL).and_then(|it| it.as_str()?.parse().ok()).unwrap_or(Level::Backward);
        settings::inherit_again(&session, &subject, level).await?;
    } else {
        // Deleting the config would take another client's settings with it.
        ours.iter_mut().for_each(|(name, value)| *value = parent.get(name).cloned().unwrap_or_default());
        session.accepted("reset the settings", client.put_settings(Section::Config, scope, &ours).await)?;
    }
    Ok(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case(Obstacle::Keep(String::new()), Some(0), Some(0))]
    #[case(Obstacle::Unable(String::new()), Some(20), Some(20))]
    #[case(RegistryFailure::transient(Reason::RegistryUnavailable, String::new()).into(), Some(600), Some(20))]
    #[case(Obstacle::Blocked(String::new()), None, Some(20))]
    fn seconds_until_release(
        #[case] obstacle: Obstacle,
        #[case] alone: Option<u64>,
        #[case] with_namespace: Option<u64>,
    ) {
        let release = |terminating| (0..10_000).find(|it| obstacle.is_final(Duration::from_secs(*it), terminating));
        assert_eq!((release(false), release(true)), (alone, with_namespace));
    }
}
