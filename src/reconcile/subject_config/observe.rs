//! Collects the planner's input for one `SubjectConfig`. Reads only.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::ResourceExt;
use tokio::time::Instant;

use super::plan::{Observed, RegistrySeen};
use super::readiness::is_in_sync;
use super::state::ConfigMemory;
use crate::api::{Level, Mode, SubjectConfig, SubjectConfigStatus};
use crate::reconcile::env::Env;
use crate::reconcile::error::Trouble;
use crate::reconcile::object::key_of;
use crate::reconcile::ownership::Claim;
use crate::reconcile::session::{self, NoSession, Session};
use crate::reconcile::state::{Memory, within_the_hour};
use crate::registry::Priority;
use crate::schema::Subject;

/// Reads a SubjectConfig's subject. `before` is its current status.
pub async fn observe(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    env: &Arc<Env>,
    memory: &mut Memory<ConfigMemory>,
) -> (Observed, Option<Session>) {
    let mut seen = Observed {
        generation: config.metadata.generation.unwrap_or_default(),
        now: env.now(),
        paused_by: env.paused_by(config, &config.spec.registry_ref),
        claim: env.config_claim(&key_of(config)),
        subject: Subject::parse(config.spec.subject.as_deref().unwrap_or(&config.name_any())),
        wanted: config.spec.compatibility,
        was_in_sync: is_in_sync(config, before),
        was_held: memory.own.held_at.is_some() && memory.own.held_at == config.metadata.generation,
        put_backs: put_backs(config, before, memory, &env.now()),
        registry_name: config.spec.registry_ref.name.clone(),
        registry: RegistrySeen::NotLooked,
        unread: None,
        answer: None,
        failed: None,
        history: None,
        is_empty: false,
        inheritance: None,
    };
    let (None, Claim::Owner, Ok(subject)) = (&seen.paused_by, &seen.claim, seen.subject.clone()) else {
        return (seen, None);
    };
    let priority = if seen.was_in_sync { Priority::Drift } else { Priority::Change };
    let namespace = config.namespace().unwrap_or_default();
    match session::begin(env, &namespace, &config.spec.registry_ref, priority, memory).await {
        Ok(session) => {
            // The resource may have changed while waiting for the permit.
            if !env.is_still_asked_for(
                env.resources.config(&key_of(config)),
                config,
                &config.spec.registry_ref,
                &session.connection,
            ) {
                return (seen, None);
            }
            // The first probe can reveal the registry's identity, and so change ownership.
            seen.claim = env.config_claim(&key_of(config));
            if seen.claim != Claim::Owner {
                return (seen, None);
            }
            let found = async {
                let found = read(&session, &subject, seen.wanted).await?;
                if seen.wanted.is_some() {
                    let (copies, is_new) = (before.inherited_settings.as_deref(), before.compatibility.is_none());
                    seen.inheritance =
                        Some(session.inheritance(&subject, copies, is_new, &mut memory.own.sent_settings).await?);
                }
                Ok(found)
            };
            seen.registry = match found.await {
                Ok(read) => read,
                Err(trouble) => RegistrySeen::Away(session.connection.as_shown(trouble).await),
            };
            let read = seen.level().copied();
            seen.unread = read.and_then(|read| memory.own.unread_for(seen.wanted, read.level, Instant::now()));
            memory.own.failures.begin(&session.connection, memory.is_asked_anew);
            seen.failed = seen.wanted.and_then(|wanted| memory.own.failures.of(&wanted, Instant::now()));
            (seen, Some(session))
        }
        Err(NoSession::NotFound { missed_for }) => {
            seen.registry = RegistrySeen::NotFound { missed_for };
            (seen, None)
        }
        Err(NoSession::Away(trouble)) => {
            seen.registry = RegistrySeen::Away(trouble);
            (seen, None)
        }
    }
}

/// The recent restores. An edit or a requested reconcile resets them.
fn put_backs(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    memory: &mut Memory<ConfigMemory>,
    now: &Time,
) -> Vec<Time> {
    if memory.is_asked_anew || before.observed_generation != config.metadata.generation {
        memory.own.put_backs.clear();
        return Vec::new();
    }
    within_the_hour(before.put_backs.iter().chain(&memory.own.put_backs), now)
}

/// Reads the level, and also the mode if a write is needed.
pub async fn read(session: &Session, subject: &Subject, wanted: Option<Level>) -> Result<RegistrySeen, Trouble> {
    let connection = &session.connection;
    let level = connection.track(connection.client.level(subject, &session.facts.global).await)?;
    let mode = if wanted.is_none() || wanted == level.own {
        Mode::Readwrite
    } else {
        connection.track(connection.client.mode(subject).await)?
    };
    Ok(RegistrySeen::Read { management: connection.management, level, mode })
}
