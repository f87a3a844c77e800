//! Registers one incompatible change by setting the subject's level to NONE for the duration of the request.
//!
//! One reconcile writes the level to `status.override`. Only a reconcile that finds it there lowers the level, and every
//! reconcile restores it first, so a crash in between cannot leave the subject unprotected.

use std::sync::Arc;

use super::observed::Observed;
use super::target::Target;
use crate::api::{Level, OverrideStatus, Reason, Schema, SchemaStatus};
use crate::reconcile::common::deletion::{self, Obstacle};
use crate::reconcile::common::object::key_of;
use crate::reconcile::connection::session::Session;
use crate::reconcile::env::Env;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::settings::converge as settings;
use crate::schema::Subject;

/// The record of an override that may have lowered the level.
pub fn in_progress(status: &SchemaStatus) -> Option<&OverrideStatus> {
    status.last_override.as_ref().filter(|it| it.restore_level.is_some())
}

/// The record that must be in status before the level is lowered.
pub fn journal(observed: &Observed) -> Option<OverrideStatus> {
    Some(OverrideStatus {
        request: observed.settings.requested_override.clone()?,
        version: None,
        restore_level: Some(observed.known_level()?),
        inherited: Some(observed.reading()?.level.own.is_none()),
    })
}

/// Without a ClusterSchemaRegistry's rule that grants it, a team cannot override another namespace's level.
pub fn check_allowed(schema: &Schema, session: &Session) -> Result<(), RegistryFailure> {
    let (env, key, connection) = (&session.env, key_of(schema), &session.connection);
    let is_granted = connection.registry.is_cluster_scoped() || session.registry_id().is_governed();
    if is_granted || env.config_of(&key).is_none_or(|config| config.namespace == key.namespace) {
        return Ok(());
    }
    let message = "spec.override cannot bypass a SubjectConfig in another namespace; ask its owner to change the level";
    Err(RegistryFailure::permanent(Reason::AccessDenied, message.to_owned()))
}

pub async fn lower(target: &Target, record: &OverrideStatus) -> Result<(), RegistryFailure> {
    let (session, connection) = (&target.session, &target.session.connection);
    if record.restore_level == Some(Level::None) {
        return Ok(());
    }
    session.check_writable().await?;
    // On Confluent a new subject config hides the inherited settings.
    let others = connection.track(connection.client.effective_settings(&target.subject).await)?;
    settings::put_level(session, &target.subject, Level::None, others).await
}

pub async fn restore(session: &Session, subject: &Subject, record: &OverrideStatus) -> Result<(), RegistryFailure> {
    match record.restore_level {
        None | Some(Level::None) => Ok(()),
        Some(level) if record.inherited == Some(true) => settings::inherit_again(session, subject, level).await,
        Some(level) => settings::put_level(session, subject, level, Default::default()).await,
    }
}

/// Restores a level that an earlier reconcile left at NONE, even if the resource is now paused, invalid or denied.
pub async fn recover(schema: &Schema, status: &SchemaStatus, env: &Arc<Env>) -> Result<(), Obstacle> {
    let record = in_progress(status).filter(|_| status.observed_uid == schema.metadata.uid);
    let (Some(record), Some(Ok(subject))) = (record, status.subject.as_deref().map(Subject::parse)) else {
        return Ok(());
    };
    let (session, _guard) = deletion::open(env, schema, &subject).await?;
    let current = session.connection.track(session.connection.client.level(&subject, &session.server.global).await)?;
    if current.own == Some(Level::None) {
        restore(&session, &subject, record).await?;
    }
    Ok(())
}
