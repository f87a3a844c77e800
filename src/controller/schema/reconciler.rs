//! Reconciles one Schema and reports the outcome.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::runtime::controller::Action;

use super::report;
use crate::api::{DeletionPolicy, Schema};
use crate::controller::context::Context;
use crate::controller::report::finalizer::{self, Finalized};
use crate::reconcile::common::deletion::{self, Obstacle};
use crate::reconcile::common::object::key_of;
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::common::written::newest;
use crate::reconcile::schema::decision::{Plan, Wait};
use crate::reconcile::schema::drive::{Outcome, drive};
use crate::reconcile::schema::observed::ConfigView;
use crate::reconcile::schema::state::SchemaState;
use crate::reconcile::schema::{apply, overrides};

/// Reconciles one Schema and reports the outcome.
pub async fn reconcile(schema: &Schema, context: &Arc<Context>) -> Action {
    let key = key_of(schema);
    let is_untouched = !context.states.schemas.contains(&key)
        && finalizer::is_present(schema) == needs_finalizer(schema, &SchemaState::default());
    if is_untouched && crate::reconcile::schema::bulk::verify(schema, &context.env).await.is_some() {
        return Action::await_change();
    }
    let mut state = context.states.schemas.take(&key, &schema.metadata);
    let action = if schema.metadata.deletion_timestamp.is_some() {
        finalizer::finalize(schema, *state.deleting_since.get_or_insert_with(tokio::time::Instant::now), context).await
    } else if finalizer::set(schema, needs_finalizer(schema, &state.own), context).await {
        converge(schema, context, &mut state).await
    } else {
        Action::requeue(finalizer::RETRY)
    };
    context.states.schemas.put(key, state, |key| context.cluster.schemas.get(key).is_some());
    action
}

async fn converge(schema: &Schema, context: &Arc<Context>, state: &mut ObjectState<SchemaState>) -> Action {
    let Outcome { before, observed, plan, effect, .. } = drive(schema, &context.env, state).await;
    // The SubjectConfig has to restore a level that was changed externally, and to audit a new version.
    let is_overruled = observed.config == ConfigView::Overruled && plan == Plan::Wait(Wait::Config);
    if is_overruled || effect != apply::Effect::None {
        context.queues.configs.enqueue_all(context.env.config_of(&key_of(schema)));
    }
    let action = report::report(schema, &before, &observed, &plan, effect, context, state).await;
    // The next reconcile removes the finalizer of a finished override.
    if overrides::in_progress(&before).is_some() && !needs_finalizer(schema, &state.own) {
        Action::requeue(finalizer::RETRY)
    } else {
        action
    }
}

fn needs_finalizer(schema: &Schema, state: &SchemaState) -> bool {
    let status = newest(schema.status.as_ref(), schema.metadata.resource_version.as_deref(), state.written.as_ref());
    schema.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain
        || status.and_then(overrides::in_progress).is_some()
}

impl Finalized for Schema {
    fn reported(&self) -> Option<(&str, &[Condition])> {
        self.status.as_ref().and_then(|it| Some((it.subject.as_deref()?, it.conditions.as_slice())))
    }

    async fn clean_up(&self, context: &Context) -> Result<Option<String>, Obstacle> {
        if let Some(status) = &self.status
            && let Some(level) = overrides::in_progress(status).and_then(|it| it.restore_level)
        {
            let describe = |why| {
                format!(
                    "spec.override may have left the level at NONE, and restoring {level} failed, which Retain does not skip: {why}"
                )
            };
            let failed =
                |why| crate::reconcile::failure::RegistryFailure::transient(crate::api::Reason::NotHeld, describe(why));
            overrides::recover(self, status, &context.env).await.map_err(failed)?;
        }
        if self.spec.deletion_policy.unwrap_or_default() == DeletionPolicy::Retain {
            return Ok(None);
        }
        let done = deletion::delete_subject(self, &context.env).await?;
        // Deleting a subject can delete its config too.
        context.queues.configs.enqueue_all(context.env.config_of(&key_of(self)));
        Ok(Some(done))
    }
}
