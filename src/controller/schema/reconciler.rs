//! Reconciles one Schema and reports the outcome.

use std::sync::Arc;

use kube::runtime::controller::Action;

use super::report;
use crate::api::Schema;
use crate::controller::context::Context;
use crate::reconcile::object::key_of;
use crate::reconcile::schema::apply;
use crate::reconcile::schema::decision::{Plan, Wait};
use crate::reconcile::schema::drive::{Outcome, drive};
use crate::reconcile::schema::observed::ConfigSeen;

/// Reconciles one Schema and reports the outcome.
pub async fn reconcile(schema: &Schema, context: &Arc<Context>) -> Action {
    if schema.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(schema);
    let mut memory = context.states.schemas.take(&key, &schema.metadata);
    let Outcome { before, seen, plan, effect } = drive(schema, &context.env, &mut memory).await;
    // The SubjectConfig has to restore a level that was changed externally, and to audit a new version.
    let is_overruled = seen.config == ConfigSeen::Overruled && plan == Plan::Wait(Wait::Config);
    if is_overruled || effect != apply::Effect::None {
        context.queues.configs.wake_all(context.env.config_of(&key));
    }
    let action = report::report(schema, &before, &seen, &plan, effect, context, &mut memory).await;
    context.states.schemas.put(key, memory, |key| context.cluster.schemas.get(key).is_some());
    action
}
