//! Observes, plans and applies one SubjectConfig.

use std::sync::Arc;

use super::plan::{self, Observed, Plan};
use super::state::{ConfigMemory, Set};
use super::{apply, audit_history, observe};
use crate::api::{SubjectConfig, SubjectConfigStatus};
use crate::reconcile::env::Env;
use crate::reconcile::object::key_of;
use crate::reconcile::state::Memory;
use crate::reconcile::written::newest;

/// The result of one reconcile, ready to be reported.
pub struct Outcome {
    /// The status before this reconcile.
    pub before: SubjectConfigStatus,
    pub seen: Observed,
    pub plan: Plan,
    /// The level that was written, if any.
    pub set: Option<Set>,
}

/// Brings the subject's level in line with the resource.
pub async fn drive(config: &SubjectConfig, env: &Arc<Env>, memory: &mut Memory<ConfigMemory>) -> Outcome {
    let version = config.metadata.resource_version.as_deref();
    let before = newest(config.status.as_ref(), version, memory.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    let (mut seen, session) = observe::observe(config, &before, env, memory).await;
    let mut plan = plan::plan(&seen);
    // Emit the event once the read-back confirms the write.
    let mut set = memory.own.shown.take();
    if let (Plan::Set(level), Some(session), Ok(subject), Some(found)) =
        (&plan, &session, seen.subject.clone(), seen.level().copied())
    {
        let reference = &config.spec.registry_ref;
        if env.is_still_asked_for(env.resources.config(&key_of(config)), config, reference, &session.connection) {
            // Otherwise only the copies of inherited settings change.
            let changes_level = found.own != Some(*level);
            let is_put_back = seen.is_put_back() && changes_level;
            let sent = Set { level: *level, found: found.level, own: found.own.is_some() };
            apply::apply(sent, &mut seen, session, &subject, &mut memory.own).await;
            memory.own.shown = None;
            set = changes_level.then_some(sent);
            if is_put_back && seen.answer == Some(plan::Answer::Stored) {
                memory.own.put_backs.push(seen.now.clone());
                seen.put_backs.push(seen.now.clone());
            }
            plan = plan::plan(&seen);
        } else {
            plan = Plan::Keep;
        }
    }
    if plan == Plan::InSync && seen.level().is_some() {
        memory.own.held_at = Some(seen.generation);
        memory.own.failures.forget();
    }
    if let Some(session) = &session {
        seen.history = audit_history::look_back(&mut seen, &plan, &before, session).await;
    }
    Outcome { before, seen, plan, set }
}
