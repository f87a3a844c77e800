//! Keeps a finalizer on resources that have something to clean up, and runs the cleanup when they are deleted.

use std::fmt::Debug;
use std::time::Duration;

use k8s_openapi::api::core::v1::ObjectReference;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::api::{Patch, PatchParams};
use kube::core::NamespaceResourceScope;
use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};
use serde::de::DeserializeOwned;
use serde_json::json;
use tokio::time::{Instant, timeout};

use super::events::Transition;
use super::state_event::state_event;
use super::status_write::{self, StatusError, with_timeout};
use crate::api::{Reason, UnansweredWrite};
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::reconcile::common::deletion::DeletionError;
use crate::reconcile::{ConditionStatus, ObjectState, Progress, RegistryFailure, Timings, Verdict, conditions, key_of};

const FINALIZER: &str = "schemaregistrar.dev/cleanup";
pub const RETRY: Duration = Duration::from_secs(1);

const RETRY_AFTER_API_ERROR: Duration = Duration::from_secs(5);
const LONGEST_RETRY: Duration = Duration::from_secs(15);

/// A kind with a deletion policy.
pub trait Finalized:
    Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned + Sync
{
    type State: Send;

    /// The subject and the conditions in status.
    fn reported(&self) -> Option<(&str, &[Condition])>;

    fn unanswered_writes(&self) -> &[UnansweredWrite];

    /// Carries out the policy. Returns the event message, unless the policy is Retain.
    fn clean_up(
        &self,
        context: &Context,
        state: &mut ObjectState<Self::State>,
    ) -> impl Future<Output = Result<Option<String>, DeletionError>> + Send;
}

fn api<K: Finalized>(object: &K, context: &Context) -> Api<K> {
    Api::namespaced(context.cluster.client.clone(), &key_of(object).namespace)
}

pub fn is_present(object: &impl ResourceExt) -> bool {
    object.finalizers().iter().any(|name| name == FINALIZER)
}

/// Whether the finalizer is absent from an object whose current generation is the `observed` one.
pub fn is_missing_at(object: &impl ResourceExt, observed: Option<i64>) -> bool {
    observed == object.meta().generation && !is_present(object)
}

/// Adds or removes the finalizer. Returns false if that has to be retried.
pub async fn set<K: Finalized>(object: &K, is_wanted: bool, context: &Context) -> bool {
    if is_present(object) == is_wanted {
        return true;
    }

    let mut finalizers: Vec<_> = object.finalizers().iter().map(String::as_str).collect();
    finalizers.retain(|name| *name != FINALIZER);
    if is_wanted {
        finalizers.push(FINALIZER);
    }
    let patch =
        Patch::Merge(json!({"metadata": {"resourceVersion": object.resource_version(), "finalizers": finalizers}}));
    let params = PatchParams { field_manager: Some(status_write::MANAGER.to_owned()), ..PatchParams::default() };
    match with_timeout(api(object, context).patch_metadata(&object.name_any(), &params, &patch)).await {
        Ok(_) => return true,
        Err(StatusError::Api(kube::Error::Api(status))) if status.is_conflict() || status.is_not_found() => {}
        Err(error) => log_failure!(error, "failed to update the finalizer; retrying"),
    }
    false
}

/// Reconciles a resource that is being deleted.
pub async fn finalize<K: Finalized>(cached: &K, context: &Context, state: &mut ObjectState<K::State>) -> Action {
    let since = *state.deleting_since.get_or_insert_with(Instant::now);
    if !is_present(cached) {
        return Action::await_change();
    }

    // The cache may still hold an earlier object of this name, or an earlier policy.
    let key = key_of(cached);
    let api = api(cached, context);
    let object = match with_timeout(api.get_opt(&key.name)).await {
        Ok(Some(live)) if live.uid() == cached.uid() && is_present(&live) => live,
        Ok(_) => return Action::await_change(),
        Err(_) => return Action::requeue(RETRY_AFTER_API_ERROR),
    };

    let is_terminating = || context.env.is_terminating(&key.namespace);
    let timings = Timings::of(object.meta());
    let limit = if is_terminating() { timings.terminating_attempt } else { timings.deletion_attempt };
    let mut result = clean_up_within(limit, &object, context, state).await;

    // Keep the finalizer while a failed write may still arrive, because it would undo the cleanup.
    let (subject, old_conditions) = object.reported().unwrap_or((&key.name, &[]));
    let waited = since.elapsed();
    let may_wait = !is_terminating() || waited < timings.deletion_short_wait;
    let is_recent = |write: &UnansweredWrite| write.age(&context.env.now()) < timings.late_write_window;
    let has_unanswered = object.unanswered_writes().iter().any(is_recent);
    let expects_late_write = has_unanswered || context.env.late_writes.is_expected(subject);
    if may_wait && result.as_ref().is_ok_and(|done| has_unanswered || (done.is_some() && expects_late_write)) {
        result = Err(DeletionError::waiting("a request failed and may still arrive; waiting up to 90 s for that"));
    }

    let event = match result {
        Ok(done) => done.map(|note| Transition::normal("CleanedUp", note)),
        Err(DeletionError::Unrecorded(_)) if may_wait => return Action::requeue(RETRY),
        Err(DeletionError::Unrecorded(note)) => Some(Transition::normal("CleanedUp", note)),
        Err(obstacle) if obstacle.is_final(waited, is_terminating(), &timings) => Some(Transition {
            warning: true,
            reason: "LeftInRegistry",
            note: format!("did not carry out the deletion policy for subject {subject:?}: {obstacle}"),
        }),
        Err(obstacle) => {
            report_blocked(&object, subject, old_conditions, &obstacle, context).await;
            // The longer the deletion has been blocked, the less often it is retried.
            let backoff = (waited / 8).clamp(RETRY, LONGEST_RETRY);
            return Action::requeue(if expects_late_write { RETRY } else { backoff });
        }
    };
    if let Some(event) = event {
        report_finished(&object, event, context).await;
    }

    let is_wanted = false;
    let is_removed = set(&object, is_wanted, context).await;
    if is_removed { Action::await_change() } else { Action::requeue(RETRY) }
}

/// Makes one attempt to carry out the deletion policy. A timeout counts as an unavailable registry.
async fn clean_up_within<K: Finalized>(
    limit: Duration,
    object: &K,
    context: &Context,
    state: &mut ObjectState<K::State>,
) -> Result<Option<String>, DeletionError> {
    match timeout(limit, object.clean_up(context, state)).await {
        Ok(result) => result,
        Err(_) => {
            let message = "the registry did not respond in time".to_owned();
            Err(RegistryFailure::transient(Reason::RegistryUnavailable, message).into())
        }
    }
}

/// Logs and publishes how the cleanup ended.
pub async fn report_finished<K: Finalized>(object: &K, mut event: Transition, context: &Context) {
    tracing::info!("{}", event.note);
    let key = key_of(object);
    let mut target = object.object_ref(&());
    // A terminating namespace accepts no events, so report on the Namespace itself.
    if context.env.is_terminating(&key.namespace) {
        event.note = format!("{} {:?}: {}", K::kind(&()), key.name, event.note);
        target = ObjectReference {
            api_version: Some("v1".into()),
            kind: Some("Namespace".into()),
            name: Some(key.namespace),
            ..ObjectReference::default()
        };
    }
    context.events.publish(&event, &target).await;
}

/// Sets the reason `DeletionBlocked` in the object's conditions.
async fn report_blocked<K: Finalized>(
    object: &K,
    subject: &str,
    old_conditions: &[Condition],
    obstacle: &DeletionError,
    context: &Context,
) {
    let progress =
        if matches!(obstacle, DeletionError::Blocked(_)) { Progress::Stalled } else { Progress::Reconciling };
    let message = match obstacle {
        DeletionError::Restoring(why) => {
            format!("cannot release subject {subject:?} yet, whatever the deletion policy: {why}")
        }
        DeletionError::Failed(failure) if failure.reason == Reason::AwaitingReadback => {
            format!("cannot release subject {subject:?} yet: {obstacle}")
        }
        DeletionError::Failed(failure) if failure.is_transient() => {
            format!("cannot carry out the deletion policy for subject {subject:?} yet: {obstacle}; retrying")
        }
        _ => format!(
            "cannot carry out the deletion policy for subject {subject:?}: {obstacle}; set deletionPolicy: Retain to leave the subject and its settings as they are"
        ),
    };
    let verdict = Verdict::new(ConditionStatus::False, progress, Reason::DeletionBlocked, message);
    let generation = object.meta().generation.unwrap_or_default();
    let next = conditions(&verdict, old_conditions, generation, &context.env.now());
    if next == old_conditions {
        return;
    }
    if let Err(error) = status_write::write_conditions(&api(object, context), object.meta(), generation, &next).await {
        log_failure!(error, "failed to write the status; retrying");
        return;
    }
    let accepts_events = !context.env.is_terminating(&key_of(object).namespace);
    if accepts_events && let Some(event) = state_event(old_conditions, &verdict) {
        context.events.publish(&event, &object.object_ref(&())).await;
    }
}
