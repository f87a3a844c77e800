//! Reconciles one SubjectConfig and reports the outcome.

mod report;

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::runtime::controller::Action;

use super::context::Context;
use super::report::events::event_target;
use super::report::finalizer::{self, Finalized};
use super::report::outcome::{StatusOf, while_unanswered};
use super::report::{level_events, termination};
use crate::api::{ConfigDeletionPolicy, SubjectConfig, UnansweredWrite};
use crate::reconcile::common::deletion::DeletionError;
use crate::reconcile::settings::tracker::{LevelWrite, WriteCause};
use crate::reconcile::subject_config::drive::drive;
use crate::reconcile::subject_config::reset;
use crate::reconcile::subject_config::state::ConfigState;
use crate::reconcile::{ObjectState, key_of, newest};

/// Reconciles one SubjectConfig and reports the outcome.
pub async fn reconcile(config: &SubjectConfig, context: &Arc<Context>) -> Action {
    let key = key_of(config);
    let mut state = context.states.configs.take(&key, &config.metadata).for_registry(&config.spec.registry_ref);
    let action = if config.metadata.deletion_timestamp.is_some() {
        let action = finalizer::finalize(config, context, &mut state).await;
        while let Some(write) = state.own.settings.take_level_write() {
            warn_during_deletion(config, write, context).await;
        }
        action
    } else if finalizer::set(config, needs_finalizer(config, &state.own, context), context).await {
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
    let had_finalizer = needs_finalizer(config, &state.own, context);
    let outcome = drive(config, &context.env, state, Some(&StatusOf { object: config, context })).await;
    let action = report::report(config, &outcome, context, state).await;
    // The new status may have another level to restore, and a status write triggers no reconcile.
    if needs_finalizer(config, &state.own, context) != had_finalizer {
        context.queues.configs.enqueue(key_of(config));
    }
    while_unanswered(action, &outcome.unanswered_writes, &config.metadata, &mut state.waits, context)
}

fn needs_finalizer(config: &SubjectConfig, state: &ConfigState, context: &Context) -> bool {
    let status = newest(config.status.as_ref(), config.metadata.resource_version.as_deref(), state.written.as_ref());
    let applied = status.and_then(|status| status.applied_settings);
    // An operator with only Roles loses its rights with the namespace, so its finalizer would never be removed. It
    // restores the level once the resource is gone.
    let may_hold = !context.env.installation.is_namespaced;
    resets_on_deletion(config) || (may_hold && reset::has_level_to_restore(config, applied, &context.env))
}

/// The resource is about to go, so its registry resource gets the warning about a level.
async fn warn_during_deletion(config: &SubjectConfig, mut write: LevelWrite, context: &Context) {
    let Some((subject, _)) = config.reported() else { return };
    if resets_on_deletion(config) {
        write.cause = WriteCause::Reset { earlier: None };
    }
    let registry = key_of(config).registry(&config.spec.registry_ref);
    let is_new_subject = false;
    let event = level_events::of_write(write, &format!("subject {subject:?}"), is_new_subject);
    let Some(event) = event.filter(|event| event.warning) else { return };
    match context.env.with_registry(&registry, event_target) {
        Some(target) if !context.env.is_terminating(&registry.namespace) => {
            context.events.publish(&event, &target).await
        }
        _ => finalizer::report_finished(config, event, context).await,
    }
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

    fn unanswered_writes(&self) -> &[UnansweredWrite] {
        self.status.as_ref().map_or(&[], |status| &status.unanswered_writes)
    }

    async fn clean_up(
        &self,
        context: &Context,
        state: &mut ObjectState<ConfigState>,
    ) -> Result<Option<String>, DeletionError> {
        let applied = self.status.as_ref().and_then(|status| status.applied_settings);
        state.own.settings.resume(applied, self.unanswered_writes(), &context.env.now());
        if resets_on_deletion(self) {
            reset::drive(self, &context.env, state).await.map(Some)
        } else if reset::has_level_to_restore(self, applied, &context.env) {
            reset::restore_level(self, &context.env, state).await
        } else {
            Ok(None)
        }
    }
}
