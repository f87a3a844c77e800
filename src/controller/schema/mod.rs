//! Reconciles one Schema and reports the outcome.
//!
//! After an override has lowered the subject's level, a finalizer keeps the Schema until the level is restored.

mod consumers;
pub(super) mod recount;
mod report;

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::runtime::controller::Action;

use super::context::Context;
use super::queue::consumer_triggers;
use super::report::finalizer::{self, Finalized};
use super::report::outcome::StatusOf;
use super::report::{outcome, termination};
use crate::api::{DeletionPolicy, Reason, Schema, UnansweredWrite};
use crate::reconcile::common::deletion::DeletionError;
use crate::reconcile::schema::drive::drive;
use crate::reconcile::schema::{ConfigView, Plan, SchemaState, Wait, bulk, deletion, overrides};
use crate::reconcile::{ObjectState, key_of, newest};

/// Reconciles one Schema and reports the outcome.
pub async fn reconcile(schema: &Schema, context: &Arc<Context>) -> Action {
    let key = key_of(schema);
    // After a restart, one bulk read of the registry can confirm a converged Schema without a full reconcile.
    let is_first_reconcile = !context.states.schemas.contains(&key);
    let is_finalizer_right = finalizer::is_present(schema) == needs_finalizer(schema, &SchemaState::default());
    if is_first_reconcile && is_finalizer_right && bulk::verify(schema, &context.env).await.is_some() {
        return Action::await_change();
    }

    let mut state = context.states.schemas.take(&key, &schema.metadata).for_registry(&schema.spec.registry_ref);
    let action = if schema.metadata.deletion_timestamp.is_some() {
        // Its change will never be registered, so no consumer holds it any more.
        context.set_blocking_consumers(&key, Default::default());
        finalizer::finalize(schema, context, &mut state).await
    } else {
        reconcile_live(schema, context, &mut state).await
    };
    context.states.schemas.put(key, state, |key| context.cluster.schemas.get(key).is_some());
    action
}

/// Adds or removes the finalizer of a Schema that is not being deleted, and then converges it.
async fn reconcile_live(schema: &Schema, context: &Arc<Context>, state: &mut ObjectState<SchemaState>) -> Action {
    let is_finalizer_right = finalizer::set(schema, needs_finalizer(schema, &state.own), context).await;
    if !is_finalizer_right {
        return Action::requeue(finalizer::RETRY);
    }
    // If its namespace is deleted meanwhile, a slow registry must not delay that.
    let is_deleted = || context.cluster.schemas.is_deleting(&key_of(schema));
    let limited = termination::limit(schema, context, is_deleted, Box::pin(converge(schema, context, state))).await;
    state.deleting_since = limited.deleting_since;
    limited.result
}

/// Brings the registry in line with the spec, enqueues the affected resources, and reports the outcome.
async fn converge(schema: &Schema, context: &Arc<Context>, state: &mut ObjectState<SchemaState>) -> Action {
    let mut outcome = drive(schema, &context.env, state, Some(&StatusOf { object: schema, context })).await;

    // The SubjectConfig has to restore a level that was changed externally, and to audit a new version.
    let is_overruled = outcome.observed.config == ConfigView::Overruled && outcome.plan == Plan::Wait(Wait::Config);
    if is_overruled || outcome.registered.is_some() {
        context.queues.configs.enqueue_all(context.env.config_of(&key_of(schema)));
    }
    consumers::record_blocking(schema, &outcome, context);
    if matches!(outcome.plan, Plan::InSync(_))
        && let Some(live) = &state.own.evaluated_versions
    {
        consumer_triggers::on_versions(context, &key_of(schema), live);
    }

    let action = report::report(schema, &mut outcome, context, state).await;
    // `restoring` says why the level that an override lowered is not confirmed as restored yet.
    match &outcome.observed.settings.restoring {
        // A timed-out request to lower the level may still arrive. Poll to undo it quickly, even while paused.
        Some(failure) if failure.reason == Reason::AwaitingReadback => Action::requeue(finalizer::RETRY),
        // A paused Schema is not requeued otherwise, but its level must still be restored.
        Some(_) if outcome.plan == Plan::Paused => outcome::with_backoff(&mut state.waits),
        // The next reconcile removes the finalizer of a finished override.
        _ if overrides::in_progress(&outcome.before).is_some() && !needs_finalizer(schema, &state.own) => {
            Action::requeue(finalizer::RETRY)
        }
        _ => {
            let writes = state.own.writes.settings.unanswered.all();
            outcome::while_unanswered(action, writes, &schema.metadata, &mut state.waits, context)
        }
    }
}

/// Whether a deletion needs cleanup: for the deletion policy, or to restore the level that an override has lowered.
fn needs_finalizer(schema: &Schema, state: &SchemaState) -> bool {
    let status = newest(schema.status.as_ref(), schema.metadata.resource_version.as_deref(), state.written.as_ref());
    schema.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain
        || status.as_deref().and_then(overrides::in_progress).is_some()
}

impl Finalized for Schema {
    type State = SchemaState;

    fn reported(&self) -> Option<(&str, &[Condition])> {
        let status = self.status.as_ref()?;
        Some((status.subject.as_deref()?, &status.conditions))
    }

    fn unanswered_writes(&self) -> &[UnansweredWrite] {
        self.status.as_ref().map_or(&[], |status| &status.unanswered_writes)
    }

    async fn clean_up(
        &self,
        context: &Context,
        state: &mut ObjectState<SchemaState>,
    ) -> Result<Option<String>, DeletionError> {
        if let Some(status) = &self.status {
            overrides::recover(self, status, &context.env, &mut state.own)
                .await
                .map_err(|failure| DeletionError::Restoring(failure.to_string()))?;
        }
        if self.spec.deletion_policy.unwrap_or_default() == DeletionPolicy::Retain {
            return Ok(None);
        }
        let done = deletion::drive(self, &context.env, state).await?;
        // Deleting a subject can delete its config too.
        context.queues.configs.enqueue_all(context.env.config_of(&key_of(self)));
        Ok(Some(done))
    }
}
