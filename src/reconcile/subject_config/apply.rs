//! Writes a subject's level, and records the result in `Observed`.

use tokio::time::Instant;

use super::observe::read;
use super::plan::{Answer, Observed, RegistrySeen};
use super::state::{ConfigMemory, Set};
use crate::reconcile::inheritance::Inheritance;
use crate::reconcile::session::Session;
use crate::registry::{RegistryError, SetLevel};
use crate::schema::Subject;

/// Writes the level and reads it back.
pub(crate) async fn apply(
    set: Set,
    seen: &mut Observed,
    session: &Session,
    subject: &Subject,
    memory: &mut ConfigMemory,
) {
    let connection = &session.connection;
    if let Err(error) = session.check_writable().await {
        seen.answer = Some(Answer::Away(error));
        return;
    }
    let Inheritance { copies, changes, .. } = seen.inheritance.clone().unwrap_or_default();
    let result = connection.client.set_config(subject, set.level, &changes).await;
    connection.note(&result);
    let answer = match result {
        Ok(SetLevel::Stored) => Answer::Stored,
        Ok(SetLevel::SubjectMissing) => Answer::SubjectMissing,
        Ok(SetLevel::ReadOnly { message }) => Answer::ReadOnly(message),
        Ok(SetLevel::Refused { message }) => Answer::Refused(message),
        // The write is idempotent, so it is retried with backoff.
        Err(RegistryError::OutcomeUnknown { why, .. }) => {
            memory.failures.add(set.level, why.to_string(), Instant::now(), fastrand::f64());
            seen.failed = memory.failures.of(&set.level, Instant::now());
            return;
        }
        Err(error) => Answer::Away(connection.words(&error)),
    };
    memory.failures.forget();
    if answer == Answer::Stored {
        memory.took(set, Instant::now());
        if !changes.is_empty() {
            memory.sent_settings = changes;
            let read_back = session.inheritance(subject, copies.as_deref(), false, &mut memory.sent_settings).await;
            seen.inheritance = read_back.ok().or(seen.inheritance.take());
        }
        seen.registry = read(session, subject, None).await.unwrap_or_else(RegistrySeen::Away);
        seen.unread = seen.level().copied().and_then(|read| memory.unread_for(seen.wanted, read.level, Instant::now()));
    }
    seen.answer = Some(answer);
}
