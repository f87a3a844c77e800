//! Reports a connection's health in status and events.

use std::sync::Arc;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use super::status::{Seen, status, verdict};
use crate::api::{SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::events::Transition;
use crate::controller::registry_state::RegistryMemory;
use crate::controller::status_write::{self, Importance};
use crate::reconcile::conditions::{Truth, Verdict};
use crate::reconcile::retry::backoff;
use crate::reconcile::state::Memory;

pub async fn report(
    registry: &SchemaRegistry,
    before: &SchemaRegistryStatus,
    seen: &Seen,
    context: &Arc<Context>,
    memory: &mut Memory<RegistryMemory>,
) -> Action {
    let next = status(registry, seen, before, &context.env.now());
    if next != *before {
        let api: Api<SchemaRegistry> =
            Api::namespaced(context.cluster.client.clone(), &registry.namespace().unwrap_or_default());
        match status_write::write(&api, &registry.metadata, memory.own.written.as_ref(), next, Importance::Current)
            .await
        {
            Ok(Some(written)) => {
                context.metrics.status_written("SchemaRegistry");
                memory.own.written = Some(written);
                if let Some(transition) = transition(before, verdict(registry, seen)) {
                    context.events.tell(&transition, &registry.object_ref(&())).await;
                }
            }
            Ok(None) => {}
            Err(error) => {
                tracing::warn!(%error, "failed to write the status; retrying");
                memory.waits += 1;
                return Action::requeue(backoff(memory.waits - 1, fastrand::f64()));
            }
        }
    }
    memory.waits = 0;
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
