//! Observes, plans and applies one SubjectConfig.

use std::sync::Arc;

use super::plan::{self, Observed, Plan};
use super::state::{ConfigState, Set};
use super::{apply, audit_history, observe};
use crate::api::{Reason, SubjectConfig, SubjectConfigStatus};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::common::written::newest;
use crate::reconcile::env::Env;

/// The result of one reconcile, ready to be reported.
pub struct Outcome {
    /// The status before this reconcile.
    pub before: SubjectConfigStatus,
    pub observed: Observed,
    pub plan: Plan,
    /// The level that was written, if any.
    pub set: Option<Set>,
}

/// Brings the subject's level in line with the resource.
pub async fn drive(config: &SubjectConfig, env: &Arc<Env>, state: &mut ObjectState<ConfigState>) -> Outcome {
    let version = config.metadata.resource_version.as_deref();
    let before = newest(config.status.as_ref(), version, state.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    let (mut observed, session) = observe::observe(config, &before, env, state).await;
    let (session, _guard) = session.unzip();
    let mut plan = plan::plan(&observed);
    // Emit the event once the read-back confirms the write.
    let mut set = state.own.confirmed.take();
    if let (Plan::Set(level), Some(session), Ok(subject), Some(found)) =
        (&plan, &session, observed.subject.clone(), observed.level().copied())
    {
        if env.is_current(config, &session.connection) {
            // Otherwise only the copies of inherited settings change.
            let changes_level = found.own != Some(*level);
            let is_put_back = observed.is_put_back() && changes_level;
            let sent = Set { level: *level, found: found.level, own: found.own.is_some() };
            apply::apply(sent, &mut observed, session, &subject, &mut state.own).await;
            state.own.confirmed = None;
            set = changes_level.then_some(sent);
            if is_put_back && observed.answer == Some(plan::Answer::Stored) {
                state.own.put_backs.push(observed.now.clone());
                observed.put_backs.push(observed.now.clone());
            }
            plan = plan::plan(&observed);
        } else {
            plan = Plan::Keep;
        }
    }
    if plan == Plan::InSync && observed.level().is_some() {
        state.own.held_at = Some(observed.generation);
        state.own.failures.forget();
    }
    if let Some(session) = &session {
        observed.history = audit_history::audit(&mut observed, &plan, &before, session).await;
    }
    if let (Some(session), Ok(subject)) = (&session, observed.subject.clone()) {
        let result = match plan {
            Plan::InSync => {
                crate::reconcile::subject_config::other_settings::apply(
                    &mut observed,
                    &before,
                    session,
                    &subject,
                    &mut state.own,
                )
                .await
            }
            Plan::Planned(_) if session.connection.is_replica() => {
                Err(crate::reconcile::settings::converge::not_written(session, "level"))
            }
            _ => Ok(()),
        };
        match result {
            Err(failure) if failure.reason == Reason::Planned => plan = Plan::PlannedSettings(failure.message),
            Err(failure) => plan = plan::unavailable(&failure),
            Ok(()) => {}
        }
    }
    Outcome { before, observed, plan, set }
}
