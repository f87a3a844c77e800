//! Reconciles one SubjectConfig and reports the outcome.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::runtime::controller::Action;

use super::report;
use crate::api::{ConfigDeletionPolicy, SubjectConfig};
use crate::controller::context::Context;
use crate::controller::report::finalizer::{self, Finalized};
use crate::reconcile::common::deletion::{self, Obstacle};
use crate::reconcile::common::object::key_of;
use crate::reconcile::subject_config::drive::{Outcome, drive};

/// Reconciles one SubjectConfig and reports the outcome.
pub async fn reconcile(config: &SubjectConfig, context: &Arc<Context>) -> Action {
    let key = key_of(config);
    let mut state = context.states.configs.take(&key, &config.metadata);
    let action = if config.metadata.deletion_timestamp.is_some() {
        finalizer::finalize(config, *state.deleting_since.get_or_insert_with(tokio::time::Instant::now), context).await
    } else if finalizer::set(config, resets(config), context).await {
        let Outcome { before, observed, plan, set } = drive(config, &context.env, &mut state).await;
        report::report(config, &before, &observed, &plan, set, context, &mut state).await
    } else {
        Action::requeue(finalizer::RETRY)
    };
    context.states.configs.put(key, state, |key| context.cluster.configs.get(key).is_some());
    action
}

fn resets(config: &SubjectConfig) -> bool {
    config.spec.deletion_policy == Some(ConfigDeletionPolicy::Reset)
}

impl Finalized for SubjectConfig {
    fn reported(&self) -> Option<(&str, &[Condition])> {
        self.status.as_ref().and_then(|it| Some((it.subject.as_deref()?, it.conditions.as_slice())))
    }

    async fn clean_up(&self, context: &Context) -> Result<Option<String>, Obstacle> {
        if resets(self) { deletion::reset_config(self, &context.env).await.map(Some) } else { Ok(None) }
    }
}
