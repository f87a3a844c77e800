//! Stops sending a schema that makes requests time out. Some texts block a whole registry while it parses them.

use std::sync::atomic::{AtomicBool, Ordering};

use tokio::time::Instant;

use super::decision::{Blocked, Plan};
use super::observed::Observed;
use super::state::SchemaState;
use crate::registry::{Cause, RegistryError};

/// One timeout may be an outage. Each request follows reads that succeeded, so two are hardly a coincidence.
const MAX_TIMEOUTS: u32 = 2;

/// Whether a lookup or check of this reconcile timed out, or a write that timed out was never stored.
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

/// Whether the spec must not be sent until it is edited, its registry resource is, or a user requests it.
pub fn is_exhausted(observed: &Observed, state: &SchemaState) -> bool {
    state
        .timeouts
        .of(&(state.text_digest, observed.generation), Instant::now())
        .is_some_and(|it| it.times >= MAX_TIMEOUTS)
}

/// Counts a timeout of this reconcile. A result that was reached without one resets the count.
pub fn count(timed_out: &TimedOut, observed: &Observed, plan: &Plan, state: &mut SchemaState) {
    let is_result = match plan {
        Plan::Blocked(Blocked::TimesOut | Blocked::RegistryFails { .. }) => false,
        plan => matches!(plan, Plan::InSync(_) | Plan::Planned(_) | Plan::Refused(_) | Plan::Blocked(_)),
    };
    if timed_out.0.load(Ordering::Relaxed) {
        state.timeouts.add((state.text_digest, observed.generation), String::new(), Instant::now(), 0.0);
    } else if is_result && !observed.inputs.times_out {
        state.timeouts.forget();
    }
}
