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
use crate::reconcile::schema::observed::ConfigView;

/// Reconciles one Schema and reports the outcome.
pub async fn reconcile(schema: &Schema, context: &Arc<Context>) -> Action {
    if schema.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(schema);
    let mut state = context.states.schemas.take(&key, &schema.metadata);
    let Outcome { before, observed, plan, effect } = drive(schema, &context.env, &mut state).await;
    // The SubjectConfig has to restore a level that was changed externally, and to audit a new version.
    let is_overruled = observed.config == ConfigView::Overruled && plan == Plan::Wait(Wait::Config);
    if is_overruled || effect != apply::Effect::None {
        context.queues.configs.enqueue_all(context.env.config_of(&key));
    }
    let action = report::report(schema, &before, &observed, &plan, effect, context, &mut state).await;
    context.states.schemas.put(key, state, |key| context.cluster.schemas.get(key).is_some());
    action
}
