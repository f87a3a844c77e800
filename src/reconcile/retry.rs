//! What a registry was asked to write again and again, and did not: how often, what it said, and when it is asked next.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::Instant;

use super::connection::Connection;
use crate::backoff::Backoff;

/// How often in a row a registry may fail over the same thing before a person is asked.
pub const FAILURE_TRIES: u32 = 3;
/// The longest pause between two tries. An outage of the registry as a whole is noticed otherwise.
const AFTER_FAILURE: Backoff =
    Backoff { first: Duration::from_secs(1), longest: Duration::from_secs(600), jitter: 0.25 };

/// The failures in a row over one thing, at one connection.
#[derive(Debug)]
pub struct Failures<T> {
    last: Option<Kept<T>>,
    connection: Weak<Connection>,
}

#[derive(Debug)]
struct Kept<T> {
    of: T,
    times: u32,
    message: String,
    next: Instant,
}

/// How a registry failed over something, the last time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failed {
    /// How often in a row.
    pub times: u32,
    /// What is known of the last time, in a few words.
    pub message: String,
    /// What is left of the pause before the next try.
    pub rest: Option<Duration>,
}

impl<T> Default for Failures<T> {
    fn default() -> Self {
        Failures { last: None, connection: Weak::new() }
    }
}

impl<T: PartialEq> Failures<T> {
    /// A registry that is reached in another way than before, or for which a person asks, is tried anew.
    pub fn begin(&mut self, connection: &Arc<Connection>, is_asked_for: bool) {
        let connection = Arc::downgrade(connection);
        if is_asked_for || !self.connection.ptr_eq(&connection) {
            self.forget();
        }
        self.connection = connection;
    }

    /// It failed once more. `jitter`, from 0 to 1, takes off up to a quarter of the pause.
    pub fn add(&mut self, of: T, message: String, now: Instant, jitter: f64) {
        let before = self.last.take().filter(|kept| kept.of == of).map_or(0, |kept| kept.times);
        let next = now + AFTER_FAILURE.delay(before, jitter);
        self.last = Some(Kept { of, times: before + 1, message, next });
    }

    /// Whether it failed over this, and how.
    pub fn of(&self, wanted: &T, now: Instant) -> Option<Failed> {
        let kept = self.last.as_ref().filter(|kept| kept.of == *wanted)?;
        let rest = Some(kept.next.saturating_duration_since(now)).filter(|rest| !rest.is_zero());
        Some(Failed { times: kept.times, message: kept.message.clone(), rest })
    }

    /// It did not fail, or whatever it failed over is tried anew.
    pub fn forget(&mut self) {
        self.last = None;
    }
}

/// The longest wait for something that should change by itself. Short enough for everything to be as it should be half a minute after
/// an outage, however long that was.
pub(crate) const WHILE_WAITING: Backoff =
    Backoff { first: Duration::from_secs(1), longest: Duration::from_secs(20), jitter: 0.25 };

/// The time to wait before look number `tries` at something that should change by itself: 1 s, doubling to 20 s, with
/// `jitter` (0 to 1) taking off up to a quarter.
pub fn backoff(tries: u32, jitter: f64) -> Duration {
    WHILE_WAITING.delay(tries, jitter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_failure_over_the_same_doubles_the_pause() {
        let (mut failures, now) = (Failures::default(), Instant::now());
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
