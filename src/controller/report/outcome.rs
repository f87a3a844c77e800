//! The parts of reporting that all kinds share: the status write and the requeue delay.
//!
//! `waits` counts an object's consecutive retries, and so determines its backoff.

use std::time::Duration;

use async_trait::async_trait;
use k8s_openapi::NamespaceResourceScope;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use super::events::Transition;
use super::status_write::{self, Importance, StatusError};
use crate::api::{Reason, UnansweredWrite};
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::reconcile::recorder::StatusStore;
use crate::reconcile::retries::lengthening_backoff;
use crate::reconcile::{RegistryFailure, Timings, WrittenStatus, backoff};

/// After this many waits, the ordinary backoff no longer grows.
const WAITS_UNTIL_LONGEST: u32 = 5;
const UNANSWERED_EVERY: Duration = Duration::from_secs(5);
/// Keeps the backoff below that interval.
const MAX_WAITS_WHILE_UNANSWERED: u32 = 2;

/// Writes a status and remembers it in `written`. Returns false if the object was edited or deleted meanwhile.
///
/// A failure is logged, and the error is the action that retries.
pub async fn write<K: status_write::Object, S: serde::Serialize>(
    api: &Api<K>,
    metadata: &ObjectMeta,
    status: S,
    importance: Importance<'_>,
    written: &mut Option<WrittenStatus<S>>,
    waits: &mut u32,
    context: &Context,
) -> Result<bool, Action> {
    match status_write::write(api, metadata, written.as_ref(), status, importance).await {
        Ok(Some(new)) => {
            context.metrics.status_written(&K::kind(&()));
            *written = Some(new);
            Ok(true)
        }
        Ok(None) => Ok(false),
        Err(error) => {
            log_failure!(error, "failed to write the status; retrying");
            if matches!(error, StatusError::OutdatedCrd(_)) {
                let warning = Transition::warning(Reason::InvalidResource, error.to_string());
                context.events.publish_once::<K>(&warning, metadata).await;
            }
            Err(with_backoff(waits))
        }
    }
}

/// Stores the status of a namespaced object before one of its writes is sent.
pub struct StatusOf<'a, K> {
    pub object: &'a K,
    pub context: &'a Context,
}

#[async_trait]
impl<K, S> StatusStore<S> for StatusOf<'_, K>
where
    K: status_write::Object + Resource<Scope = NamespaceResourceScope> + Send + Sync,
    S: serde::Serialize + Send + Sync + 'static,
{
    async fn store(&self, status: S, written: &mut Option<WrittenStatus<S>>) -> bool {
        let StatusOf { object, context } = *self;
        let api = Api::<K>::namespaced(context.cluster.client.clone(), &object.namespace().unwrap_or_default());
        // The report at the end of the reconcile schedules the retry.
        let mut waits = 0;
        write(&api, object.meta(), status, Importance::Current, written, &mut waits, context).await == Ok(true)
    }
}

/// Replaces a long pause while one of `writes`, or a copy of it, is likely to arrive. Later the drift check looks for it.
pub fn while_unanswered(
    action: Action,
    writes: &[UnansweredWrite],
    metadata: &ObjectMeta,
    waits: &mut u32,
    context: &Context,
) -> Action {
    let window = Timings::of(metadata).late_write_window;
    if writes.iter().all(|write| write.age(&context.env.now()) >= window * 2) {
        return action;
    }
    *waits = (*waits).min(MAX_WAITS_WHILE_UNANSWERED);
    if action == Action::await_change() { Action::requeue(UNANSWERED_EVERY) } else { action }
}

pub fn with_backoff(waits: &mut u32) -> Action {
    Action::requeue(next_backoff(waits))
}

/// Like [`with_backoff`], but slows down if a gateway keeps rejecting a request. Each retry of a write is recorded in
/// status.
pub fn after_failure(failure: &RegistryFailure, waits: &mut u32) -> Action {
    Action::requeue(failure_backoff(failure, waits))
}

fn failure_backoff(failure: &RegistryFailure, waits: &mut u32) -> Duration {
    if !failure.is_unknown_answer() {
        // A long outage does not count towards that.
        *waits = (*waits).min(WAITS_UNTIL_LONGEST);
    }
    *waits += 1;
    lengthening_backoff(*waits - 1, fastrand::f64())
}

/// Counts one more retry, and returns its delay.
pub fn next_backoff(waits: &mut u32) -> Duration {
    *waits += 1;
    backoff(*waits - 1, fastrand::f64())
}

/// Resets the backoff, and requeues after `delay` or on the next change.
pub fn after(delay: Option<Duration>, waits: &mut u32) -> Action {
    *waits = 0;
    delay.map_or_else(Action::await_change, Action::requeue)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_long_run_of_unknown_answers_slows_the_retries() {
        let outage = RegistryFailure::of_registry(Reason::RegistryUnavailable, String::new(), true);
        let rejected = RegistryFailure::transient(Reason::RegistryError, String::new());
        let mut waits = 0;
        let mut delay_after = |failure, times| (0..times).map(|_| failure_backoff(failure, &mut waits)).max().unwrap();

        assert!(delay_after(&outage, 500) <= Duration::from_secs(20));
        assert!(delay_after(&rejected, 30) <= Duration::from_secs(20));
        assert!(delay_after(&rejected, 30) >= Duration::from_secs(450));
        assert!(delay_after(&outage, 1) <= Duration::from_secs(20));
    }
}
