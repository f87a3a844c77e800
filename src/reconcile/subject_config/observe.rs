//! Collects the planner's input for one `SubjectConfig`. Reads only.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::ResourceExt;
use tokio::time::Instant;

use super::plan::{Observed, RegistryView};
use super::readiness::is_in_sync;
use super::state::ConfigState;
use crate::api::{Level, ManagedKind, Mode, Reason, SubjectConfig, SubjectConfigStatus};
use crate::reconcile::common::naming::config_subject;
use crate::reconcile::common::object::key_of;
use crate::reconcile::common::state::{ObjectState, within_the_hour};
use crate::reconcile::connection::session::{self, NoSession, Session};
use crate::reconcile::connection::subject_lock::SubjectGuard;
use crate::reconcile::env::Env;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::index::ownership::Claim;
use crate::registry::{LevelInForce, LevelSource, Priority};
use crate::schema::Subject;

/// Reads a SubjectConfig's subject. `before` is its current status.
pub async fn observe(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    env: &Arc<Env>,
    state: &mut ObjectState<ConfigState>,
) -> (Observed, Option<(Session, SubjectGuard)>) {
    let name = config_subject(config, env.context(&key_of(config), &config.spec.registry_ref).as_deref());
    let is_alias = config.spec.alias.as_ref().is_some_and(|alias| !alias.is_empty());
    let mut observed = Observed {
        generation: config.metadata.generation.unwrap_or_default(),
        now: env.now(),
        paused_by: env.paused_by(config, &config.spec.registry_ref),
        claim: env.claim(ManagedKind::SubjectConfig, &key_of(config)),
        subject: Subject::parse(name.as_ref().ok().or(config.spec.subject.as_ref()).map_or("", String::as_str)),
        wanted: config.spec.compatibility.filter(|_| !is_alias),
        settings: crate::reconcile::subject_config::other_settings::declared(config),
        was_in_sync: is_in_sync(config, before),
        was_held: state.own.held_at.is_some() && state.own.held_at == config.metadata.generation,
        put_backs: put_backs(config, before, state, &env.now()),
        registry_name: config.spec.registry_ref.name.clone(),
        registry: RegistryView::NotLooked,
        unread: None,
        answer: None,
        failed: None,
        history: None,
        is_empty: false,
        inheritance: None,
    };
    let (None, Claim::Owner, Ok(subject)) = (&observed.paused_by, &observed.claim, observed.subject.clone()) else {
        return (observed, None);
    };
    let priority = if observed.was_in_sync { Priority::Drift } else { Priority::Change };
    let namespace = config.namespace().unwrap_or_default();
    match session::begin(env, &namespace, &config.spec.registry_ref, priority, state).await {
        Ok(session) => {
            let guard = session.lock(&subject).await;
            // The resource may have changed while waiting for the permit.
            if !env.is_current(config, &session.connection) {
                return (observed, None);
            }
            // The first probe can reveal the registry's identity, and so change ownership.
            observed.claim = env.claim(ManagedKind::SubjectConfig, &key_of(config));
            if observed.claim != Claim::Owner {
                return (observed, None);
            }
            let named = name.map_err(|error| RegistryFailure::permanent(Reason::InvalidSubject, error.to_string()));
            if let Err(denied) = named.and_then(|_| env.authorize(&session.connection.resource, config, &subject)) {
                observed.registry = RegistryView::Away(denied);
                return (observed, None);
            }
            if state.is_requested {
                (state.own.unconfirmed, state.own.unconfirmed_unlock) = Default::default();
            }
            crate::reconcile::subject_config::other_settings::unlock(&observed, &session, &subject, &mut state.own)
                .await;
            let found = async {
                if is_alias {
                    return Ok(of_alias(&session, config));
                }
                let found = read(&session, &subject, observed.wanted).await?;
                if observed.wanted.is_some() {
                    let (copies, is_new) = (before.inherited_settings.as_deref(), before.compatibility.is_none());
                    observed.inheritance = Some(
                        session
                            .inheritance(&subject, copies, is_new, &mut state.own.sent_settings, &observed.settings)
                            .await?,
                    );
                }
                Ok(found)
            };
            observed.registry = match found.await {
                Ok(read) => read,
                Err(failure) => RegistryView::Away(session.connection.classify(failure).await),
            };
            let read = observed.level().copied();
            observed.unread = read.and_then(|read| state.own.unread_for(observed.wanted, read.level, Instant::now()));
            state.own.failures.begin(&session.connection, state.is_requested);
            observed.failed = observed.wanted.and_then(|desired| state.own.failures.of(&desired, Instant::now()));
            (observed, Some((session, guard)))
        }
        Err(NoSession::NotFound { missed_for }) => {
            observed.registry = RegistryView::NotFound { missed_for };
            (observed, None)
        }
        Err(NoSession::Unavailable(failure)) => {
            observed.registry = RegistryView::Away(failure);
            (observed, None)
        }
    }
}

/// `Client::level` rejects an alias. Its level is read back with the other settings instead.
fn of_alias(session: &Session, config: &SubjectConfig) -> RegistryView {
    let own = config.spec.compatibility;
    let source = if own.is_some() { LevelSource::Subject } else { LevelSource::Global };
    let level = LevelInForce { level: own.or(session.server.global.level).unwrap_or(Level::Backward), source, own };
    RegistryView::Read { management: session.connection.management, level, mode: Mode::Readwrite }
}

/// The recent restores. An edit or a requested reconcile resets them.
fn put_backs(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    state: &mut ObjectState<ConfigState>,
    now: &Time,
) -> Vec<Time> {
    if state.is_requested || before.observed_generation != config.metadata.generation {
        state.own.put_backs.clear();
        return Vec::new();
    }
    within_the_hour(before.put_backs.iter().chain(&state.own.put_backs), now)
}

/// Reads the level, and also the mode if a write is needed.
pub async fn read(
    session: &Session,
    subject: &Subject,
    desired: Option<Level>,
) -> Result<RegistryView, RegistryFailure> {
    let connection = &session.connection;
    let level = connection.track(connection.client.level(subject, &session.server.global).await)?;
    let mode = if desired.is_none() || desired == level.own {
        Mode::Readwrite
    } else {
        connection.track(connection.client.mode(subject).await)?
    };
    Ok(RegistryView::Read { management: connection.management, level, mode })
}
