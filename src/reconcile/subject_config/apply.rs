//! Writes a subject's level, and records the result in `Observed`.

use tokio::time::Instant;

use super::observe::read;
use super::plan::{Answer, Observed, RegistryView};
use super::state::{ConfigState, Set};
use crate::reconcile::connection::session::Session;
use crate::reconcile::settings::inheritance::Inheritance;
use crate::registry::{RegistryError, SetLevel};
use crate::schema::Subject;

/// Writes the level and reads it back.
pub(crate) async fn apply(
    set: Set,
    observed: &mut Observed,
    session: &Session,
    subject: &Subject,
    state: &mut ConfigState,
) {
    let connection = &session.connection;
    if let Err(error) = session.check_writable().await {
        observed.answer = Some(Answer::Away(error));
        return;
    }
    let Inheritance { copies, changes, .. } = observed.inheritance.clone().unwrap_or_default();
    // In one request, so that the subject is never without a setting that it inherited before.
    let mut body = observed.settings.clone();
    body.retain(|name, _| name != crate::registry::admin::MODE && connection.client.has_settings());
    body.extend(changes.clone());
    let result = connection.client.set_config(subject, set.level, &body).await;
    connection.record(&result);
    let answer = match result {
        Ok(SetLevel::Stored) => Answer::Stored,
        Ok(SetLevel::SubjectMissing) => Answer::SubjectMissing,
        Ok(SetLevel::ReadOnly { message }) => Answer::ReadOnly(message),
        Ok(SetLevel::Refused { message }) => Answer::Refused(message),
        // The write is idempotent, so it is retried with backoff.
        Err(RegistryError::OutcomeUnknown { why, .. }) => {
            state.failures.add(set.level, why.to_string(), Instant::now(), fastrand::f64());
            observed.failed = state.failures.of(&set.level, Instant::now());
            return;
        }
        Err(error) => Answer::Away(connection.describe(&error)),
    };
    state.failures.forget();
    if answer == Answer::Stored {
        state.record_write(set, Instant::now());
        if !changes.is_empty() {
            state.sent_settings = changes;
            let read_back = session
                .inheritance(subject, copies.as_deref(), false, &mut state.sent_settings, &observed.settings)
                .await;
            observed.inheritance = read_back.ok().or(observed.inheritance.take());
        }
        observed.registry = read(session, subject, None).await.unwrap_or_else(RegistryView::Away);
        observed.unread =
            observed.level().copied().and_then(|read| state.unread_for(observed.wanted, read.level, Instant::now()));
    }
    observed.answer = Some(answer);
}
