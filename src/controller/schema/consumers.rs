//! Reports a Schema's effect on the consumers of its subject, in their status and in events.

use std::collections::HashMap;

use futures::{StreamExt, stream};
use kube::Resource;

use crate::api::{Schema, SchemaStatus};
use crate::codes::Code;
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::findings::render;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::schema::blocking_consumers;
use crate::reconcile::schema::drive::SchemaOutcome;
use crate::reconcile::schema::report::consumers::first_of;
use crate::reconcile::{ObjectKey, key_of};

const CONCURRENT_EVENTS: usize = 8;

/// Updates `waitingChange` for the consumers that block this Schema's change, or blocked it before.
pub fn record_blocking(schema: &Schema, SchemaOutcome { observed, plan, .. }: &SchemaOutcome, context: &Context) {
    if plan.has_no_result() {
        return;
    }

    let mut blocking = HashMap::new();
    if plan.is_held()
        && let Ok(fingerprint) = &observed.spec.fingerprint
    {
        for affected in observed.consumers.blocking() {
            blocking.insert(affected.consumer.key.clone(), affected.waiting_change(fingerprint.as_str()));
        }
    }
    context.set_blocking_consumers(&key_of(schema), blocking);
}

/// The version that `next` newly records as last applied. None for the Schema's first one.
pub fn new_version(before: &SchemaStatus, next: &SchemaStatus) -> Option<i64> {
    let old = before.last_applied.as_ref()?.version;
    let new = next.last_applied.as_ref()?.version;
    if new > old { Some(new) } else { None }
}

/// Returns the consumers that block a change according to `before`, but not according to `next`.
pub fn no_longer_blocking(before: &SchemaStatus, next: &SchemaStatus) -> Vec<ObjectKey> {
    blocking_consumers::recorded(before)
        .map(|(key, _)| key)
        .filter(|key| !blocking_consumers::may_include(next, key))
        .collect()
}

/// Warns the Schema and each consumer that still asks for `enforcement: Block`, but has lost the right to it.
pub async fn report_revoked(schema: &Schema, no_longer_blocking: Vec<ObjectKey>, context: &Context) {
    let env = &context.env;
    for key in no_longer_blocking {
        let is_denied = env.with_producer(&key_of(schema), |producer| env.is_denied_blocking(&key, producer));
        if is_denied != Some(true) {
            continue;
        }
        let Some(consumer) = env.with_consumer(&key, |consumer| consumer.object_ref(&())) else { continue };
        let note = format!(
            "consumer {:?} no longer holds the change of Schema {:?}, because no access rule lets it block; if that \
             is a mistake, restore the rule and check whether the change was registered",
            key.qualified(),
            key_of(schema).qualified()
        );
        let event = Transition { warning: true, reason: "HoldRevoked", note };
        context.events.publish(&event, &schema.object_ref(&())).await;
        context.events.publish(&event, &consumer).await;
    }
}

/// Emits an event on the Schema and on each consumer that a registered version breaks.
pub async fn report_broken(schema: &Schema, outcome: &SchemaOutcome, version: i64, context: &Context) {
    let Some(verdicts) = &outcome.observed.consumers.verdicts else { return };
    let broken: Vec<&AffectedConsumer> = verdicts.affected.iter().filter(|affected| affected.is_broken()).collect();
    let is_registered = true;
    let Some(first) = first_of(broken.iter().copied(), is_registered) else { return };
    context.metrics.broke_consumers(is_registered);

    let note = format!("version {version} is registered, and {}", render::for_resource(&first));
    let event = Transition { warning: true, reason: Code::BreaksConsumer.as_str(), note };
    context.events.publish(&event, &schema.object_ref(&())).await;

    let mut events = Vec::new();
    for affected in broken {
        let key = &affected.consumer.key;
        let Some(consumer) = context.env.with_consumer(key, |consumer| consumer.object_ref(&())) else { continue };
        let note = format!(
            "version {version} of the subject is registered, and this consumer {}; update the application, or ask the producer to revert",
            affected.describe("that version")
        );
        events.push((Transition { warning: true, reason: "BreakingChange", note }, consumer));
    }
    let publish = |(event, consumer)| async move { context.events.publish(&event, &consumer).await };
    stream::iter(events).for_each_concurrent(CONCURRENT_EVENTS, publish).await;
}
