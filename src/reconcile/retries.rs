//! Retry schedules that several kinds share.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::Instant;

use super::Connection;
use crate::backoff::Backoff;

/// The number of consecutive failures after which a resource is Stalled.
pub const FAILURE_TRIES: u32 = 3;
/// After this many writes without an answer, which take over ten minutes, the value itself may be the cause.
const OUTAGE_TRIES: u32 = 45;
/// The backoff for one failing write. The circuit breaker handles outages.
const AFTER_FAILURE: Backoff =
    Backoff { first: Duration::from_secs(1), longest: Duration::from_secs(600), jitter: 0.25 };

/// Counts consecutive failures to write one value through one connection.
#[derive(Debug)]
pub struct Failures<T> {
    last: Option<RetryEntry<T>>,
    connection: Weak<Connection>,
}

#[derive(Debug)]
struct RetryEntry<T> {
    value: T,
    times: u32,
    message: String,
    failed_at: Instant,
    retry_at: Instant,
    is_outage: bool,
}

/// The last failure to write a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedWrite {
    pub times: u32,
    pub message: String,
    /// The time until the next retry. None if it is due.
    pub rest: Option<Duration>,
}

impl<T> Default for Failures<T> {
    fn default() -> Self {
        Failures { last: None, connection: Weak::new() }
    }
}

impl<T: PartialEq> Failures<T> {
    /// Resets the count if the connection was replaced or a user requested a reconcile.
    pub fn begin(&mut self, connection: &Arc<Connection>, is_requested: bool) {
        let connection = Arc::downgrade(connection);
        if is_requested || !self.connection.ptr_eq(&connection) {
            self.forget();
        }
        self.connection = connection;
    }

    /// Records a failure. `jitter`, from 0 to 1, shortens the delay by up to a quarter.
    pub fn add(&mut self, value: T, message: String, now: Instant, jitter: f64) {
        self.record(value, message, now, jitter, /* is_outage */ false);
    }

    /// Like [`add`](Self::add). An outage says nothing about the value, so it is retried soon, and counts as one
    /// failure.
    pub(crate) fn record(&mut self, value: T, message: String, now: Instant, jitter: f64, is_outage: bool) {
        let earlier_failures = match &self.last {
            Some(entry) if entry.value == value && entry.is_outage == is_outage => entry.times,
            _ => 0,
        };
        let backoff = if is_outage { lengthening_backoff } else { |tries, jitter| AFTER_FAILURE.delay(tries, jitter) };
        let retry_at = now + backoff(earlier_failures, jitter);
        self.last =
            Some(RetryEntry { value, times: earlier_failures + 1, message, failed_at: now, retry_at, is_outage });
    }

    /// The last failure, if it was for this value.
    pub fn of(&self, desired: &T, now: Instant) -> Option<FailedWrite> {
        let entry = self.last.as_ref().filter(|entry| entry.value == *desired)?;
        let rest = if now < entry.retry_at { Some(entry.retry_at - now) } else { None };
        let times = if entry.is_outage && entry.times <= OUTAGE_TRIES { 1 } else { entry.times };
        Some(FailedWrite { times, message: entry.message.clone(), rest })
    }

    /// The time since the last failure, if this value has failed at least `times` times.
    pub fn elapsed(&self, desired: &T, times: u32, now: Instant) -> Option<Duration> {
        let entry = self.last.as_ref().filter(|entry| entry.value == *desired && entry.times >= times)?;
        Some(now.saturating_duration_since(entry.failed_at))
    }

    pub fn forget(&mut self) {
        self.last = None;
    }
}

/// The backoff while waiting. Capped so that resources converge within 30 s after any outage.
pub(crate) const WHILE_WAITING: Backoff =
    Backoff { first: Duration::from_secs(1), longest: Duration::from_secs(20), jitter: 0.25 };

/// The requeue delay after `tries` waits: 1 s, doubling to 20 s. `jitter`, from 0 to 1, shortens it by up to a quarter.
pub fn backoff(tries: u32, jitter: f64) -> Duration {
    WHILE_WAITING.delay(tries, jitter)
}

/// Like [`backoff`], but 10 minutes once the failure has lasted too long for an outage.
pub(crate) fn lengthening_backoff(tries: u32, jitter: f64) -> Duration {
    if tries < OUTAGE_TRIES { WHILE_WAITING } else { AFTER_FAILURE }.delay(tries, jitter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_failure_for_the_same_value_doubles_the_backoff() {
        let mut failures = Failures::default();
        let now = Instant::now();
        let mut pauses = Vec::new();
        for times in 1..=12 {
            failures.add("a", "500".to_owned(), now, 0.0);
            let failed = failures.of(&"a", now).unwrap();
            assert_eq!(failed.times, times);
            pauses.push(failed.rest.unwrap().as_secs());
        }
        assert_eq!(pauses, [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600]);
        assert_eq!(failures.of(&"a", now + AFTER_FAILURE.longest).unwrap().rest, None, "the next try is due");
        assert_eq!(failures.of(&"b", now), None);
        failures.add("b", "500".to_owned(), now, 0.0);
        assert_eq!(failures.of(&"b", now).unwrap().times, 1, "another thing");
    }
}
