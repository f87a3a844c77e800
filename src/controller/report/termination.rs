//! Keeps a running reconcile from delaying the deletion of its namespace.
//!
//! A resource is reconciled once at a time. So its finalizer's time limit would begin only after the running reconcile,
//! which can wait for several requests in turn, each for the registry's whole timeout.

use std::time::Duration;

use kube::runtime::controller::Action;
use tokio::time::{Instant, sleep};

use super::finalizer::{Finalized, RETRY};
use crate::controller::context::Context;
use crate::reconcile::{Timings, key_of};

/// The outcome of a reconcile that a deletion may have cut short.
pub struct InterruptibleOutcome<T> {
    pub result: T,
    /// When the deletion was noticed. The finalizer's time limit counts from then.
    pub deleting_since: Option<Instant>,
}

/// Runs `reconcile`. If the object is deleted in a terminating namespace meanwhile, the reconcile is abandoned after
/// `terminating_attempt`, and the object is requeued at once for its finalizer.
pub async fn limit<K: Finalized>(
    object: &K,
    context: &Context,
    is_deleted: impl Fn() -> bool,
    reconcile: impl Future<Output = Action>,
) -> InterruptibleOutcome<Action> {
    let timings = Timings::of(object.meta());
    let namespace = key_of(object).namespace;
    let is_due = || is_deleted() && context.env.is_terminating(&namespace);
    let InterruptibleOutcome { result, deleting_since } =
        limit_once_due(is_due, timings.terminating_attempt, reconcile).await;
    if result.is_none()
        && let Some((subject, _)) = object.reported()
    {
        // The abandoned request may be a write that still arrives, such as one that sets the compatibility level to
        // NONE. The finalizer waits for it.
        context.env.late_writes.expect(subject, timings.late_write_window);
    }
    InterruptibleOutcome { result: result.unwrap_or(Action::requeue(Duration::ZERO)), deleting_since }
}

/// Runs `work`, and abandons it `limit` after `is_due` becomes true. The result is then None.
async fn limit_once_due<T>(
    is_due: impl Fn() -> bool,
    limit: Duration,
    work: impl Future<Output = T>,
) -> InterruptibleOutcome<Option<T>> {
    let mut deleting_since = None;
    let overdue = async {
        while !is_due() {
            sleep(RETRY).await;
        }
        deleting_since = Some(Instant::now());
        sleep(limit).await;
    };
    let result = tokio::select! {
        biased;
        result = work => Some(result),
        () = overdue => None,
    };
    InterruptibleOutcome { result, deleting_since }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    /// Times are in seconds from the start of the reconcile.
    #[rstest]
    #[case::without_a_deletion(300, None, true, 300)]
    #[case::finishes_in_time(12, Some(3), true, 12)]
    #[case::hangs(300, Some(3), false, 13)]
    #[tokio::test(start_paused = true)]
    async fn reconcile_gets_ten_seconds_after_the_deletion(
        #[case] needs: u64,
        #[case] deleted_at: Option<u64>,
        #[case] finishes: bool,
        #[case] ends_at: u64,
    ) {
        let start = Instant::now();
        let is_due = || deleted_at.is_some_and(|seconds| start.elapsed().as_secs() >= seconds);
        let work = sleep(Duration::from_secs(needs));

        let limited = limit_once_due(is_due, Timings::REAL.terminating_attempt, work).await;

        assert_eq!(limited.result.is_some(), finishes);
        assert_eq!(limited.deleting_since.map(|since| (since - start).as_secs()), deleted_at);
        assert_eq!(start.elapsed().as_secs(), ends_at);
    }
}
