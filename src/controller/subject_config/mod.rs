//! Reconciles one SubjectConfig and reports the outcome.

mod report;

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::runtime::controller::Action;

use super::context::Context;
use super::report::finalizer::{self, Finalized};
use super::report::termination;
use crate::api::{ConfigDeletionPolicy, SubjectConfig};
use crate::reconcile::common::deletion::Obstacle;
use crate::reconcile::subject_config::drive::drive;
use crate::reconcile::subject_config::reset;
use crate::reconcile::subject_config::state::ConfigState;
use crate::reconcile::{ObjectState, key_of};

#[doc(hidden)]
pub use crate::released::config_controller::*;

/// Reconciles one SubjectConfig and reports the outcome.
pub async fn reconcile(config: &SubjectConfig, context: &Arc<Context>) -> Action {
    let key = key_of(config);
    let mut state = context.states.configs.take(&key, &config.metadata);
    let action = if config.metadata.deletion_timestamp.is_some() {
        finalizer::finalize(config, context, &mut state).await
    } else if finalizer::set(config, resets_on_deletion(config), context).await {
        let is_deleted = || context.cluster.configs.is_deleting(&key);
        let limited = termination::limit(config, context, is_deleted, converge(config, context, &mut state)).await;
        state.deleting_since = limited.deleting_since;
        limited.result
    } else {
        Action::requeue(finalizer::RETRY)
    };
    context.states.configs.put(key, state, |key| context.cluster.configs.get(key).is_some());
    action
}

async fn converge(config: &SubjectConfig, context: &Context, state: &mut ObjectState<ConfigState>) -> Action {
    let outcome = drive(config, &context.env, state).await;
    report::report(config, &outcome, context, state).await
}

fn resets_on_deletion(config: &SubjectConfig) -> bool {
    config.spec.deletion_policy == Some(ConfigDeletionPolicy::Reset)
}

impl Finalized for SubjectConfig {
    type State = ConfigState;

    fn reported(&self) -> Option<(&str, &[Condition])> {
        let status = self.status.as_ref()?;
        Some((status.subject.as_deref()?, &status.conditions))
    }

    async fn clean_up(
        &self,
        context: &Context,
        state: &mut ObjectState<ConfigState>,
    ) -> Result<Option<String>, Obstacle> {
        if resets_on_deletion(self) { reset::drive(self, &context.env, state).await.map(Some) } else { Ok(None) }
    }
}
