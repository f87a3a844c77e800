//! Reports a connection's health in status and events.

use std::sync::Arc;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use super::status::{Observed, status, verdict};
use crate::api::{ClusterSchemaRegistry, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::context::RegistryState;
use crate::controller::report::events::Transition;
use crate::controller::report::outcome;
use crate::controller::report::status_write::Importance;
use crate::reconcile::{ObjectState, Truth, Verdict};

pub async fn report(
    registry: &SchemaRegistry,
    before: &SchemaRegistryStatus,
    observed: &Observed,
    context: &Arc<Context>,
    state: &mut ObjectState<RegistryState>,
) -> Action {
    let next = status(registry, observed, before, &context.env.now());
    if next != *before {
        let (client, status, memory) =
            (context.cluster.client.clone(), (&registry.metadata, next), (&mut state.own.written, &mut state.waits));
        let mut object = registry.object_ref(&());
        let is_written = match registry.namespace() {
            Some(namespace) => {
                let api = Api::<SchemaRegistry>::namespaced(client, &namespace);
                outcome::write(&api, status, Importance::Current, memory, context).await
            }
            None => {
                object.kind = Some(ClusterSchemaRegistry::kind(&()).into_owned());
                outcome::write(&Api::<ClusterSchemaRegistry>::all(client), status, Importance::Current, memory, context)
                    .await
            }
        };
        match (is_written, transition(before, verdict(registry, observed))) {
            (Ok(true), Some(transition)) => context.events.publish(&transition, &object).await,
            (Ok(_), _) => {}
            (Err(retry), _) => return retry,
        }
    }
    match observed {
        Observed::Connected { global: Some(failure), .. } if failure.passes => outcome::with_backoff(&mut state.waits),
        _ => outcome::after(None, &mut state.waits),
    }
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
