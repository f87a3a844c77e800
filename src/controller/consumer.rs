//! Reconciles one SchemaConsumer and reports the outcome in status and events.

use std::sync::Arc;
use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource};

use super::context::Context;
use super::report::events::Transition;
use super::report::outcome;
use super::report::status_write::Importance;
use crate::api::{Reason, SchemaConsumer, SchemaConsumerStatus, condition, find_condition};
use crate::reconcile::consumer::drive::{ConsumerState, drive};
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::observed::{Checked, Observed, ObservedRollout};
use crate::reconcile::consumer::readability::FIELD_NOT_WRITTEN;
use crate::reconcile::consumer::rollout::{Awaited, PodsError};
use crate::reconcile::consumer::status::{self, BLOCK_NOT_ALLOWED, REGISTRY_NOT_WRITTEN};
use crate::reconcile::{InputError, ObjectState, key_of, one_line};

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
        report_lost_field(consumer, observed, (before, next), context).await;
    }
    let delays = [next_check(observed, next.as_ref(), state), next_pod_list(observed)];
    delays.into_iter().flatten().min().map_or_else(Action::await_change, Action::requeue)
}

/// When to list the pods again. They are not watched.
fn next_pod_list(observed: &Observed) -> Option<Duration> {
    let ObservedRollout::Assessed(assessment) = &observed.rollout else { return None };
    let poll = observed.timings.pod_poll;
    // The jitter spreads the lists of consumers that were started together.
    let slow_poll = (6 * poll).mul_f64(1.0 - fastrand::f64() / 10.0);
    let is_awaited = observed.owner.as_ref().is_some_and(|owner| owner.waiting_change.is_some());
    Some(match &assessment.awaited {
        Some(Awaited::MinReady { until }) => {
            let left = Duration::try_from(until.duration_since(observed.now.0)).unwrap_or_default();
            slow_poll.min(left + MARGIN)
        }
        Some(Awaited::Unknown(PodsError::Forbidden | PodsError::InvalidSelector)) | None => slow_poll,
        Some(_) if is_awaited => poll,
        Some(_) => slow_poll,
    })
}

fn next_check(
    observed: &Observed,
    status: Option<&SchemaConsumerStatus>,
    state: &mut ObjectState<ConsumerState>,
) -> Option<Duration> {
    let is_reconciling = status.is_some_and(|it| find_condition(&it.conditions, condition::RECONCILING).is_some());
    let delay = match &observed.result {
        Checked::Read(reading) => {
            let is_behind =
                observed.owner.as_ref().is_some_and(|it| it.latest_version > Some(reading.latest.0.number()));
            state.own.outdated_since = (is_behind && state.waits < LAG_RETRIES).then(tokio::time::Instant::now);
            if state.own.outdated_since.is_some() {
                return Some(outcome::next_backoff(&mut state.waits));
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
            return Some(outcome::next_backoff(&mut state.waits));
        }
        Checked::Failed(fault, _) if is_reconciling || fault.is_transient() => {
            return Some(outcome::next_backoff(&mut state.waits));
        }
        Checked::Failed(..) | Checked::Paused(_) => None,
    };
    state.waits = 0;
    delay.map(|it| it + MARGIN)
}

/// The events for a status change. A consumer that is healthy at its first report gets none.
fn transitions(observed: &Observed, before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> Vec<Transition> {
    let is_same_check = is_same_check(before, next);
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
    let waiting = waiting.map(|it| warning("ChangeWaiting", &it.message));
    let of_enforcement = new_advice(BLOCK_NOT_ALLOWED).or_else(|| new_advice(REGISTRY_NOT_WRITTEN));
    [stalled, waiting, lost_field, of_enforcement, rollout_transition(observed, before, next)]
        .into_iter()
        .flatten()
        .collect()
}

fn is_same_check(before: &SchemaConsumerStatus, next: &SchemaConsumerStatus) -> bool {
    (before.observed_generation, &before.fingerprint) == (next.observed_generation, &next.fingerprint)
}

/// The event for a finished rollout, or for pods that a user has to make readable.
fn rollout_transition(
    observed: &Observed,
    before: &SchemaConsumerStatus,
    next: &SchemaConsumerStatus,
) -> Option<Transition> {
    let ObservedRollout::Assessed(assessment) = &observed.rollout else { return None };
    let was = find_condition(&before.conditions, condition::ROLLED_OUT);
    let now = find_condition(&next.conditions, condition::ROLLED_OUT)?;
    match &assessment.awaited {
        _ if was.is_some_and(|was| was.reason == now.reason) => None,
        None => was.map(|_| Transition::normal(Reason::RolledOut.as_str(), now.message.clone())),
        Some(awaited @ Awaited::Unknown(_)) if awaited.is_stalled() => {
            Some(Transition::warning(awaited.reason(), now.message.clone()))
        }
        Some(_) => None,
    }
}

/// Warns both teams if a new text reads a field that the subject has stopped writing, as after a rollback.
async fn report_lost_field(
    consumer: &SchemaConsumer,
    observed: &Observed,
    (before, next): (&SchemaConsumerStatus, &SchemaConsumerStatus),
    context: &Context,
) {
    let Checked::Read(reading) = &observed.result else { return };
    let was_checked = before.checked_versions.is_some() && is_same_check(before, next);
    let Some(lost) = reading.readability.lost.first().filter(|_| !was_checked) else { return };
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
    for object in schema.into_iter().chain([consumer.object_ref(&())]) {
        context.events.publish(&event, &object).await;
    }
}
