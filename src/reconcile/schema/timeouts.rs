//! Stops sending a schema that makes requests time out. Some texts block a whole registry while it parses them.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::time::Instant;

use super::{Blocked, Observed, Plan, SchemaState};
use crate::api::SchemaType;
use crate::registry::products::Quirks;
use crate::registry::{Cause, RegistryError};

/// One timeout may be an outage. Each request follows successful reads, so two timeouts point to the schema.
const MAX_TIMEOUTS: u32 = 2;
const PAUSE: Duration = Duration::from_secs(300);

/// Whether a lookup or check of this reconcile timed out, or a write that may have frozen the registry.
#[derive(Debug, Default)]
pub struct TimedOut(AtomicBool);

impl TimedOut {
    pub fn set(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    /// Records the result of a lookup or check.
    pub fn record<T>(&self, result: &Result<T, RegistryError>) {
        if matches!(result, Err(RegistryError::Unreachable { cause: Cause::Timeout, .. })) {
            self.set();
        }
    }
}

/// Returns whether the spec is no longer sent, and the time until it is sent again. An edit of the spec or of its
/// registry resource, or a user's request, ends the pause.
pub fn observe(observed: &Observed, quirks: Quirks, state: &SchemaState) -> (bool, Option<Duration>) {
    let key = (state.text_digest, observed.generation);
    // The time since the last timeout. None until there have been `MAX_TIMEOUTS`.
    let since_last = state.timers.timeouts.elapsed(&key, MAX_TIMEOUTS, Instant::now());
    pause(since_last, may_freeze(observed, quirks))
}

/// Whether a request with the spec can block the whole registry.
pub fn may_freeze(observed: &Observed, quirks: Quirks) -> bool {
    quirks.may_freeze_on_protobuf && observed.spec.schema_type == SchemaType::Protobuf
}

/// Whether to stop sending a text, and for how long. A text that may freeze Karapace is never sent again. On other
/// registries the cause is more often an outage, so the text is retried after a pause.
fn pause(since_last: Option<Duration>, may_freeze: bool) -> (bool, Option<Duration>) {
    let Some(elapsed) = since_last else { return (false, None) };
    if may_freeze {
        return (true, None);
    }
    let left = PAUSE.checked_sub(elapsed);
    (left.is_some(), left)
}

/// Counts a timeout of this reconcile. A final result without a timeout resets the count.
pub fn count(timed_out: &TimedOut, observed: &Observed, plan: &Plan, state: &mut SchemaState) {
    let is_final_result = match plan {
        Plan::Blocked(Blocked::TimesOut | Blocked::RegistryFails { .. }) => false,
        plan => matches!(plan, Plan::InSync(_) | Plan::Planned(_) | Plan::Refused(_) | Plan::Blocked(_)),
    };
    if timed_out.0.load(Ordering::Relaxed) {
        // Only the count and the time are used.
        let no_message = String::new();
        let no_jitter = 0.0;
        state.timers.timeouts.add((state.text_digest, observed.generation), no_message, Instant::now(), no_jitter);
    } else if is_final_result && !observed.inputs.times_out {
        state.timers.timeouts.forget();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::fewer_than_two(None, true, false, None)]
    #[case::recently(Some(100), false, true, Some(200))]
    #[case::after_the_pause(Some(301), false, false, None)]
    #[case::may_freeze_the_registry(Some(9000), true, true, None)]
    fn text_is_not_resent_after_two_timeouts(
        #[case] seconds: Option<u64>,
        #[case] may_freeze: bool,
        #[case] is_held: bool,
        #[case] left: Option<u64>,
    ) {
        assert_eq!(pause(seconds.map(Duration::from_secs), may_freeze), (is_held, left.map(Duration::from_secs)));
    }
}
