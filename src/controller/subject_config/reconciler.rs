//! Reconciles one SubjectConfig and reports the outcome.

use std::sync::Arc;

use kube::runtime::controller::Action;

use super::report;
use crate::api::SubjectConfig;
use crate::controller::context::Context;
use crate::reconcile::object::key_of;
use crate::reconcile::subject_config::drive::{Outcome, drive};

/// Reconciles one SubjectConfig and reports the outcome.
pub async fn reconcile(config: &SubjectConfig, context: &Arc<Context>) -> Action {
    if config.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(config);
    let mut state = context.states.configs.take(&key, &config.metadata);
    let Outcome { before, observed, plan, set } = drive(config, &context.env, &mut state).await;
    let action = report::report(config, &before, &observed, &plan, set, context, &mut state).await;
    context.states.configs.put(key, state, |key| context.cluster.configs.get(key).is_some());
    action
}
