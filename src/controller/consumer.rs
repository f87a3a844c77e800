//! Reconciles one SchemaConsumer and reports the outcome in status and events.

use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource};

use super::context::Context;
use super::report::events::Transition;
use super::report::outcome;
use super::report::status_write::Importance;
use crate::api::{SchemaConsumer, SchemaConsumerStatus, condition, find_condition};
use crate::reconcile::consumer::drive::{ConsumerState, drive};
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::observed::{Checked, Observed};
use crate::reconcile::consumer::readability::FIELD_NOT_WRITTEN;
use crate::reconcile::consumer::status::{self, BLOCK_NOT_ALLOWED};
use crate::reconcile::{InputError, ObjectState, key_of};

/// How often a read that is behind the Schema's is repeated. After that the drift check repeats it.
const LAG_RETRIES: u32 = 4;
/// Keeps a requeue from arriving just before the end of the grace period.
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
    if let Some(next) = next.as_ref().filter(|next| *next != before) {
        let api = Api::<SchemaConsumer>::namespaced(context.cluster.client.clone(), &key_of(consumer).namespace);
        let progress = (&mut state.own.written, &mut state.waits);
        match outcome::write(&api, (&consumer.metadata, next.clone()), Importance::Current, progress, context).await {
            Ok(true) => {}
            // The object has changed, so another reconcile follows.
            Ok(false) => return Action::await_change(),
            Err(retry) => return retry,
        }
        for transition in transitions(observed, before, next) {
            context.events.publish(&transition, &consumer.object_ref(&())).await;
        }
    }
    next_action(observed, next.as_ref(), state)
}

fn next_action(
    observed: &Observed,
    status: Option<&SchemaConsumerStatus>,
    state: &mut ObjectState<ConsumerState>,
) -> Action {
    let is_reconciling = status.is_some_and(|it| find_condition(&it.conditions, condition::RECONCILING).is_some());
    let delay = match &observed.result {
        Checked::Read(reading) => {
            let is_behind =
                observed.owner.as_ref().is_some_and(|it| it.latest_version > Some(reading.latest.0.number()));
            state.own.outdated_since = (is_behind && state.waits < LAG_RETRIES).then(tokio::time::Instant::now);
            if state.own.outdated_since.is_some() {
                return outcome::with_backoff(&mut state.waits);
            }
            status::grace_left(observed).filter(|_| is_reconciling)
        }
        Checked::AsBefore => status::grace_left(observed).filter(|_| is_reconciling),
        Checked::RegistryNotFound { missed_for } => {
            (*missed_for < observed.timings.missing_timeout).then(|| observed.timings.until_next_report(*missed_for))
        }
        // No watch shows a subject or a version that another client registers.
        Checked::Failed(
            Fault::SubjectMissing(_) | Fault::VersionMissing { .. } | Fault::Input(InputError::VersionNotFound { .. }),
            _,
        ) => {
            return outcome::with_backoff(&mut state.waits);
        }
        Checked::Failed(fault, _) if is_reconciling || fault.is_transient() => {
            return outcome::with_backoff(&mut state.waits);
        }
        Checked::Failed(..) | Checked::Paused(_) => None,
    };
    outcome::after(delay.map(|it| it + MARGIN), &mut state.waits)
}

/// The events for a status change. A consumer that is healthy at its first report gets none.
fn transitions(observed: &Observed, before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> Vec<Transition> {
    let is_same_check =
        (before.observed_generation, &before.fingerprint) == (next.observed_generation, &next.fingerprint);
    let is_same_problem =
        is_same_check && before.problems.first().map(|it| &it.field) == next.problems.first().map(|it| &it.field);
    let stalled = status::verdict(observed, before)
        .and_then(|now| outcome::stall_event(&before.conditions, now, is_same_problem));
    let warning = |reason, note: &String| Transition { warning: true, reason, note: note.clone() };
    let waiting = next
        .waiting_change
        .as_ref()
        .filter(|it| before.waiting_change.as_ref().is_none_or(|old| old.fingerprint != it.fingerprint));
    let new_advice = |code: &'static str| {
        let is_known = |path| before.advice.iter().any(|old| old.code == code && old.path == path);
        next.advice.iter().find(|it| it.code == code && !is_known(it.path.clone())).map(|it| warning(code, &it.message))
    };
    // Only a field that a new version has stopped writing is news to the consumer's team.
    let lost_field = new_advice(FIELD_NOT_WRITTEN).filter(|_| is_same_check && before.latest_version.is_some());
    [stalled, waiting.map(|it| warning("ChangeWaiting", &it.message)), lost_field, new_advice(BLOCK_NOT_ALLOWED)]
        .into_iter()
        .flatten()
        .collect()
}
