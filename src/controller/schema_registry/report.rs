//! Reports a connection's health in status and events.

use std::sync::Arc;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use super::status::{Observed, status, verdict};
use crate::api::{ClusterSchemaRegistry, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::registry_state::RegistryState;
use crate::controller::report::events::Transition;
use crate::controller::report::status_write::{self, Importance};
use crate::reconcile::common::conditions::{Truth, Verdict};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::retry::backoff;

pub async fn report(
    registry: &SchemaRegistry,
    before: &SchemaRegistryStatus,
    observed: &Observed,
    context: &Arc<Context>,
    state: &mut ObjectState<RegistryState>,
) -> Action {
    let next = status(registry, observed, before, &context.env.now());
    if next != *before {
        let (client, meta, last) = (context.cluster.client.clone(), &registry.metadata, state.own.written.as_ref());
        let (kind, result) = match registry.namespace() {
            Some(namespace) => (
                "SchemaRegistry",
                status_write::write(
                    &Api::<SchemaRegistry>::namespaced(client, &namespace),
                    meta,
                    last,
                    next,
                    Importance::Current,
                )
                .await,
            ),
            None => (
                "ClusterSchemaRegistry",
                status_write::write(&Api::<ClusterSchemaRegistry>::all(client), meta, last, next, Importance::Current)
                    .await,
            ),
        };
        match result {
            Ok(Some(written)) => {
                context.metrics.status_written(kind);
                state.own.written = Some(written);
                if let Some(transition) = transition(before, verdict(registry, observed)) {
                    let mut object = registry.object_ref(&());
                    object.kind = Some(kind.to_owned());
                    context.events.publish(&transition, &object).await;
                }
            }
            Ok(None) => {}
            Err(error) => {
                tracing::warn!(%error, "failed to write the status; retrying");
                state.waits += 1;
                return Action::requeue(backoff(state.waits - 1, fastrand::f64()));
            }
        }
    }
    if matches!(observed, Observed::Connected { global: Some(failure), .. } if failure.passes) {
        state.waits += 1;
        return Action::requeue(backoff(state.waits - 1, fastrand::f64()));
    }
    state.waits = 0;
    Action::await_change()
}

/// An outage or recovery gets one event here, instead of one per subject.
fn transition(before: &SchemaRegistryStatus, now: Verdict) -> Option<Transition> {
    let was = find_condition(&before.conditions, condition::READY)?;
    if was.reason == now.reason.as_str() {
        return None;
    }
    match now.ready {
        Truth::True => Some(Transition::normal(now.reason.as_str(), now.message)),
        Truth::False => Some(Transition::warning(now.reason, now.message)),
        Truth::Unknown => None,
    }
}
