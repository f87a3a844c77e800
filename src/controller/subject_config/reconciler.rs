//! Reconciles one SubjectConfig and reports the outcome.

use std::sync::Arc;

use kube::runtime::controller::Action;

use super::report;
use crate::api::SubjectConfig;
use crate::controller::context::Context;
use crate::reconcile::object::key_of;
use crate::reconcile::subject_config::plan::{self, Plan};
use crate::reconcile::subject_config::state::Set;
use crate::reconcile::subject_config::{apply, audit_history, observe};
use crate::reconcile::written::newest;

/// Looks at one SubjectConfig, does what is to be done, and reports.
pub async fn reconcile(config: &SubjectConfig, context: &Arc<Context>) -> Action {
    if config.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(config);
    let mut memory = context.config_memories.take(&key, &config.metadata);
    let version = config.metadata.resource_version.as_deref();
    let before = newest(config.status.as_ref(), version, memory.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    let (mut seen, session) = observe::observe(config, &before, context, &mut memory).await;
    let mut plan = plan::plan(&seen);
    // A level that shows only now is told of now.
    let mut set = memory.own.shown.take();
    if let (Plan::Set(level), Some(session), Ok(subject), Some(found)) =
        (&plan, &session, seen.subject.clone(), seen.level().copied())
    {
        let reference = &config.spec.registry_ref;
        if context.is_still_asked_for(&context.configs, config, reference, &session.connection) {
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
    drop(session);
    let action = report::report(config, &before, &seen, &plan, set, context, &mut memory).await;
    context.config_memories.put(key, memory, |key| context.configs.get(key).is_some());
    action
}
