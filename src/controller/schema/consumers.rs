//! Reports a Schema's effect on the consumers of its subject, in their status and in events.

use futures::{StreamExt, stream};
use kube::Resource;

use crate::api::{Schema, SchemaStatus};
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::reconcile::consumer::impact::Affected;
use crate::reconcile::schema::drive::Outcome;
use crate::reconcile::schema::report::consumers::first_of;
use crate::reconcile::schema::{Plan, Wait, holders};
use crate::reconcile::{ObjectKey, key_of};

const CONCURRENT_EVENTS: usize = 8;

/// Updates `waitingChange` for the consumers that block this Schema's change, or blocked it before.
pub fn record_holders(schema: &Schema, Outcome { observed, plan, .. }: &Outcome, context: &Context) {
    let holders = match (plan, &observed.spec.fingerprint) {
        // These leave the Schema's status as it is.
        (Plan::Keep | Plan::Wait(Wait::Grace { .. }), _) => return,
        (_, Ok(fingerprint)) if plan.is_held() => observed
            .consumers
            .blocking()
            .map(|it| (it.consumer.key.clone(), it.waiting_change(fingerprint.as_str())))
            .collect(),
        _ => Default::default(),
    };
    context.set_holders(&key_of(schema), holders);
}

/// The version that `next` newly records as last applied. None for the Schema's first one.
pub fn new_version(before: &SchemaStatus, next: &SchemaStatus) -> Option<i64> {
    let (old, new) = (before.last_applied.as_ref()?.version, next.last_applied.as_ref()?.version);
    (new > old).then_some(new)
}

/// The consumers that only `before` names as holding a change.
pub fn former_holders(before: &SchemaStatus, next: &SchemaStatus) -> Vec<ObjectKey> {
    holders::recorded(before).map(|(key, _)| key).filter(|key| !holders::may_include(next, key)).collect()
}

/// Emits an event on both sides for each former holder that still asks for Block, but has lost the right to it.
pub async fn report_revoked(schema: &Schema, former_holders: Vec<ObjectKey>, context: &Context) {
    let env = &context.env;
    for key in former_holders {
        let Some(true) = env.with_producer(&key_of(schema), |producer| env.is_denied_blocking(&key, producer)) else {
            continue;
        };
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
pub async fn report_broken(schema: &Schema, outcome: &Outcome, version: i64, context: &Context) {
    let all = outcome.observed.consumers.verdicts.iter().flat_map(|it| &it.affected);
    let broken: Vec<&Affected> = all.filter(|it| it.is_broken()).collect();
    let Some(first) = first_of(broken.iter().copied(), true) else { return };
    context.metrics.broke_consumers(true);
    let warning = |reason, note| Transition { warning: true, reason, note };
    let own = warning("BreaksConsumer", format!("version {version} is registered, and {first}"));
    context.events.publish(&own, &schema.object_ref(&())).await;
    let events = broken.iter().filter_map(|it| {
        let note = format!(
            "version {version} of the subject is registered, and this consumer {}; update the application, or ask the producer to revert",
            it.describe("that version")
        );
        Some((warning("BreakingChange", note), context.env.with_consumer(&it.consumer.key, |it| it.object_ref(&()))?))
    });
    let publish = |(event, consumer)| async move { context.events.publish(&event, &consumer).await };
    stream::iter(events.collect::<Vec<_>>()).for_each_concurrent(CONCURRENT_EVENTS, publish).await;
}
