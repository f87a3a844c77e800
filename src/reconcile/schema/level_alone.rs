//! Holds the level of a subject whose Schema has no usable text, and watches its version.

use std::sync::{Arc, Mutex};

use super::observe::{levels, version_in_use};
use super::observed::LevelRead;
use super::plan::plan;
use super::{LevelTarget, Observed, Plan, SchemaState, Update, apply};
use crate::api::{Schema, SchemaStatus};
use crate::reconcile::connection::session;
use crate::reconcile::recorder::Recorder;
use crate::reconcile::settings::task::MAX_WRITES;
use crate::reconcile::{Env, NoSession, ObjectState};
use crate::registry::Priority;
use crate::registry::admin::SettingsScope;
use crate::registry::settings::Settings;

/// Adds the level to `observed`, and writes it as far as the planner says so. Status reports no error of these requests,
/// because the text has to be corrected first.
pub async fn hold(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &mut Observed,
    env: &Arc<Env>,
    recorder: &mut Recorder<'_, SchemaStatus>,
    state: &mut ObjectState<SchemaState>,
) {
    let Ok(subject) = &observed.spec.subject.clone() else { return };
    let opened = session::begin(env, schema, &before.conditions, subject, Priority::Drift, state).await;
    let Ok((session, mut writer, _guard)) = opened else {
        if matches!(opened, Err(NoSession::Unavailable(failure)) if failure.is_transient()) {
            observed.update(Update::UseUnknown);
        }
        return;
    };
    if session.connection.is_replica() {
        return;
    }
    state.own.writes.settings.begin(&session.connection, state.is_requested);
    let state = &mut state.own;
    version_in_use::watch(before, observed, &session.connection, subject, state).await;
    let target = LevelTarget {
        session: &session,
        subject,
        own_config: &Mutex::default(),
        declared_level: None,
        planned: &Settings::new(),
    };

    let read = async {
        let in_force = levels::in_force(target).await?;
        observed.update(Update::LevelAlone(LevelRead { in_force, management: session.connection.management }));
        levels::observe(schema, before, observed, target, state).await
    };
    let update = read.await.unwrap_or_else(Update::LevelFailed);
    observed.update(update);
    writer.log_arrivals(SettingsScope::Subject(subject), state.writes.settings.unanswered.take_arrivals());

    for _ in 0..MAX_WRITES {
        if !matches!(plan(observed), Plan::SetLevel(_)) || !session.may_write(schema, subject) {
            return;
        }
        let entry = apply::record::level_entry(before, observed, state);
        if let Err(failure) = apply::record::before_sending(entry.as_slice(), before, observed, recorder, state).await {
            return observed.update(Update::LevelFailed(failure));
        }
        observed.update(apply::level::write(schema, before, observed, target, &mut writer, state).await);
    }
}
