//! Reconciles one SchemaConsumer and reports the outcome in status and events.
//!
//! A SchemaConsumer declares the schema with which an application reads a subject. `owner` is the Schema that manages
//! that subject.

use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource};

use super::context::Context;
use super::report::events::Transition;
use super::report::outcome;
use super::report::state_event::state_event;
use super::report::status_write::Importance;
use crate::api::{Reason, SchemaConsumer, SchemaConsumerStatus, condition, find_condition};
use crate::codes::Code;
use crate::reconcile::common::deadline::is_waiting;
use crate::reconcile::consumer::drive::{ConsumerState, drive};
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::observed::{ConsumerCheck, Observed, ObservedRollout};
use crate::reconcile::consumer::rollout::{PodsError, RolloutDelay};
use crate::reconcile::consumer::status::{self};
use crate::reconcile::{InputError, ObjectState, key_of, one_line};

/// How many times to read the registry again if it shows an older latest version than the Schema's status. After that,
/// the periodic drift check retries.
const LAG_RETRIES: u32 = 4;
/// Pods are listed this many times less often unless a Schema's change waits for their rollout.
const SLOW_POLL_FACTOR: u32 = 6;
/// Keeps a requeue from arriving just before the deadline that it waits for.
const MARGIN: Duration = Duration::from_millis(50);

pub async fn reconcile(consumer: &SchemaConsumer, context: &Arc<Context>) -> Action {
    let key = key_of(consumer);
    let mut state = context.states.consumers.take(&key, &consumer.metadata);
    let (before, observed) = drive(consumer, &context.env, &mut state).await;
    let action = report(consumer, &before, &observed, context, &mut state).await;
    context.states.consumers.put(key, state, |key| context.cluster.consumers.get(key).is_some());
    action
}

async fn report(
    consumer: &SchemaConsumer,
    before: &SchemaConsumerStatus,
    observed: &Observed,
    context: &Context,
    state: &mut ObjectState<ConsumerState>,
) -> Action {
    let next = status::status(observed, before);
    if let Some(next) = &next
        && next != before
    {
        let api = Api::<SchemaConsumer>::namespaced(context.cluster.client.clone(), &key_of(consumer).namespace);
        let written = &mut state.own.written;
        let waits = &mut state.waits;
        let result =
            outcome::write(&api, &consumer.metadata, next.clone(), Importance::Current, written, waits, context).await;
        match result {
            Ok(true) => {}
            // The object has changed, so another reconcile follows.
            Ok(false) => return Action::await_change(),
            Err(retry) => return retry,
        }
        for transition in transitions(observed, before, next) {
            context.events.publish(&transition, &consumer.object_ref(&())).await;
        }
        report_lost_field(consumer, observed, before, next, context).await;
    }

    let delays = [next_check(observed, next.as_ref(), state), next_pod_list(observed)];
    delays.into_iter().flatten().min().map_or_else(Action::await_change, Action::requeue)
}

/// When to list the pods again. They are not watched.
fn next_pod_list(observed: &Observed) -> Option<Duration> {
    let ObservedRollout::Assessed(assessment) = &observed.rollout else { return None };
    let poll = observed.timings.pod_poll;
    // The jitter spreads the lists of consumers that were started together.
    let slow_poll = (SLOW_POLL_FACTOR * poll).mul_f64(1.0 - fastrand::f64() / 10.0);
    let is_change_waiting = observed.owner.as_ref().is_some_and(|owner| owner.waiting_change.is_some());
    Some(match &assessment.awaited {
        Some(RolloutDelay::MinReady { until }) => {
            let left = Duration::try_from(until.duration_since(observed.now.0)).unwrap_or_default();
            slow_poll.min(left + MARGIN)
        }
        Some(RolloutDelay::Unknown(PodsError::Forbidden | PodsError::InvalidSelector)) | None => slow_poll,
        Some(_) if is_change_waiting => poll,
        Some(_) => slow_poll,
    })
}

/// Returns when to check the consumer again, or None to wait for a watch event. Advances or resets the backoff.
fn next_check(
    observed: &Observed,
    status: Option<&SchemaConsumerStatus>,
    state: &mut ObjectState<ConsumerState>,
) -> Option<Duration> {
    if let ConsumerCheck::Read(reading) = &observed.result {
        let latest_read = Some(reading.latest.0.number());
        let is_behind = observed.owner.as_ref().is_some_and(|owner| owner.latest_version > latest_read);
        if is_behind && state.waits < LAG_RETRIES {
            // Keeps the retry from reusing a cached read.
            state.own.outdated_since = Some(tokio::time::Instant::now());
            return Some(outcome::next_backoff(&mut state.waits));
        }
        state.own.outdated_since = None;
    }

    let is_reconciling = status.is_some_and(|status| is_waiting(&status.conditions));
    let delay = match &observed.result {
        ConsumerCheck::Failed(fault, _) if is_missing_in_registry(fault) || is_reconciling || fault.is_transient() => {
            return Some(outcome::next_backoff(&mut state.waits));
        }
        ConsumerCheck::Read(_) | ConsumerCheck::AsBefore if is_reconciling => status::grace_left(observed),
        ConsumerCheck::RegistryNotFound { missed_for, .. } if *missed_for < observed.timings.missing_timeout => {
            Some(observed.timings.until_next_report(*missed_for))
        }
        ConsumerCheck::Read(_)
        | ConsumerCheck::AsBefore
        | ConsumerCheck::RegistryNotFound { .. }
        | ConsumerCheck::Failed(..)
        | ConsumerCheck::Paused(_) => None,
    };
    state.waits = 0;
    delay.map(|delay| delay + MARGIN)
}

/// Whether a subject or a version is missing. That needs polling: no watch shows when another client registers it.
fn is_missing_in_registry(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::SubjectMissing(_) | Fault::VersionMissing { .. } | Fault::Input(InputError::VersionNotFound { .. })
    )
}

/// The events for a status change. A consumer that is healthy at its first report gets none.
fn transitions(observed: &Observed, before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> Vec<Transition> {
    let mut events = Vec::new();
    let is_same_check = is_same_check(before, next);

    // Progress comes first, so that a problem is the last event.
    events.extend(rollout_transition(observed, before, next));
    events.extend(hold_transition(before, next));

    if let Some(verdict) = status::verdict(observed, before) {
        events.extend(state_event(&before.conditions, &verdict));
    }

    // Only a field that a new version has stopped writing is news to the consumer's team.
    if is_same_check && before.latest_version.is_some() {
        events.extend(new_advice(Code::FieldNotWritten, before, next));
    }

    let enforcement =
        new_advice(Code::BlockNotAllowed, before, next).or_else(|| new_advice(Code::RegistryNotWritten, before, next));
    events.extend(enforcement);
    events.extend(new_advice(Code::SubjectTransient, before, next));
    events.extend(new_advice(Code::PodsNotSelected, before, next));
    events
}

/// The warning for the first advice with this code that `before` does not have.
fn new_advice(code: Code, before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> Option<Transition> {
    let is_known =
        |path: &Option<String>| before.advice.iter().any(|old| old.code() == Some(code) && old.path == *path);
    let advice = next.advice.iter().find(|advice| advice.code() == Some(code) && !is_known(&advice.path))?;
    Some(Transition { warning: true, reason: code.as_str(), note: advice.message.clone() })
}

/// Whether both statuses are for the same spec and the same reader schema.
fn is_same_check(before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> bool {
    before.observed_generation == next.observed_generation && before.fingerprint == next.fingerprint
}

/// The event for a change that starts to wait for this consumer, waits for something else, or no longer waits.
fn hold_transition(before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> Option<Transition> {
    if before.waiting_change == next.waiting_change {
        return None;
    }
    let Some(change) = &next.waiting_change else {
        let note = "no change to the subject is waiting for this consumer at present".to_owned();
        return progress("NoChangeWaiting", note, next);
    };
    let is_known = before.waiting_change.as_ref().is_some_and(|old| old.fingerprint == change.fingerprint);
    if is_known {
        return progress("ChangeWaiting", change.message.clone(), next);
    }
    Some(Transition { warning: true, reason: "ChangeWaiting", note: change.message.clone() })
}

/// A Normal event, unless it would hide why the consumer is Stalled.
fn progress(reason: &'static str, note: String, status: &SchemaConsumerStatus) -> Option<Transition> {
    let is_stalled = find_condition(&status.conditions, condition::STALLED).is_some();
    (!is_stalled).then(|| Transition::normal(reason, note))
}

/// The event for a step of a rollout, or for pods that cannot be listed until a user fixes the RBAC or the selector.
fn rollout_transition(
    observed: &Observed,
    before: &SchemaConsumerStatus,
    next: &SchemaConsumerStatus,
) -> Option<Transition> {
    let ObservedRollout::Assessed(assessment) = &observed.rollout else { return None };
    let was = find_condition(&before.conditions, condition::ROLLED_OUT);
    let now = find_condition(&next.conditions, condition::ROLLED_OUT)?;
    if was.is_some_and(|was| was.message == now.message) {
        return None;
    }

    match &assessment.awaited {
        None if was.is_some() => Some(Transition::normal(Reason::RolledOut.as_str(), now.message.clone())),
        Some(awaited @ RolloutDelay::Unknown(_)) if awaited.is_stalled() => {
            Some(Transition::warning(awaited.reason(), now.message.clone()))
        }
        // While a change waits, its own event says the same.
        Some(awaited) if was.is_some() && next.waiting_change.is_none() => {
            progress(awaited.reason().as_str(), now.message.clone(), next)
        }
        _ => None,
    }
}

/// Warns the consumer and the subject's Schema if a newly declared reader schema has a field that the latest version no
/// longer writes, as after a rollback of the application.
async fn report_lost_field(
    consumer: &SchemaConsumer,
    observed: &Observed,
    before: &SchemaConsumerStatus,
    next: &SchemaConsumerStatus,
    context: &Context,
) {
    let ConsumerCheck::Read(reading) = &observed.result else { return };
    let was_checked = before.checked_versions.is_some() && is_same_check(before, next);
    if was_checked {
        return;
    }
    let Some(lost) = reading.readability.lost.first() else { return };

    let note = format!(
        "consumer {:?} reads field {:?}, which {} wrote and version {} does not; if the application was rolled back, \
         roll it forward or revert the schema",
        key_of(consumer).qualified(),
        one_line(&lost.field, 200),
        lost.written_by,
        reading.latest.0
    );
    let event = Transition { warning: true, reason: "FieldNoLongerWritten", note };
    let owner = observed.owner.as_ref();
    let schema = owner.and_then(|owner| context.env.with_schema(&owner.key, |schema| schema.object_ref(&())));
    if let Some(schema) = schema {
        context.events.publish(&event, &schema).await;
    }
    context.events.publish(&event, &consumer.object_ref(&())).await;
}
