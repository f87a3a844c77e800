//! Rate and concurrency limits for one registry.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use crate::sync::lock;

/// The cap on a Retry-After delay.
pub(super) const MAX_RETRY_AFTER: Duration = Duration::from_secs(60);

/// Bounds of the rate after HTTP 429, in requests a second. Confluent Cloud allows 75 reads and 25 writes.
const THROTTLED_RATE: (u32, u32) = (5, 50);

/// The pieces of background work that may start in a second.
const BACKGROUND_RATE: u32 = 100;

/// Halves the request rate on HTTP 429, then raises it by one request a second, each second. Pure.
#[derive(Debug)]
struct Throttle {
    limit: u32,
    lowered: Option<(u32, Instant)>,
}

impl Throttle {
    fn rate(&self, now: Instant) -> u32 {
        let Some((rate, since)) = self.lowered else { return self.limit };
        rate.saturating_add(now.duration_since(since).as_secs().try_into().unwrap_or(u32::MAX)).min(self.limit)
    }

    fn slow_down(&mut self, now: Instant) {
        // Concurrent requests are rejected together and count once.
        if self.lowered.is_none_or(|(_, since)| now.duration_since(since) >= Duration::from_secs(1)) {
            self.lowered = Some(((self.rate(now) / 2).clamp(THROTTLED_RATE.0, THROTTLED_RATE.1), now));
        }
    }
}

/// A first-in, first-out token bucket.
#[derive(Debug)]
pub struct Bucket {
    tokens: Mutex<Tokens>,
    throttle: std::sync::Mutex<Throttle>,
    /// The end of a Retry-After delay. Separate from `tokens`, which is locked while waiting.
    not_before: std::sync::Mutex<Option<Instant>>,
}

/// The bucket's state. Pure: the time is an argument.
#[derive(Debug)]
struct Tokens {
    interval: Duration,
    burst: Duration,
    /// When the bucket will be full again; every request moves it one interval on.
    full_at: Option<Instant>,
}

impl Bucket {
    /// A bucket that gives `per_second` tokens a second (at least 1) and holds one second's worth.
    pub fn new(per_second: u32) -> Bucket {
        let throttle = Throttle { limit: per_second.max(1), lowered: None }.into();
        Bucket { throttle, tokens: Mutex::new(Tokens::new(per_second)), not_before: std::sync::Mutex::default() }
    }

    /// Waits for a token. Cancel-safe. Callers queue in tokio's fair mutex.
    pub async fn take(&self) {
        let mut tokens = self.tokens.lock().await;
        loop {
            let now = Instant::now();
            tokens.interval = tokens.burst / lock(&self.throttle).rate(now);
            let wait = tokens.wait(now).max(self.rest_left(now));
            if wait.is_zero() {
                return tokens.take(now);
            }
            tokio::time::sleep(wait).await;
        }
    }

    /// Suspends all requests for a Retry-After delay, at most a minute.
    pub fn rest(&self, time: Duration, now: Instant) {
        let until = now + time.min(MAX_RETRY_AFTER);
        let mut not_before = lock(&self.not_before);
        *not_before = Some(not_before.map_or(until, |known| known.max(until)));
    }

    /// Lowers the rate for a while: the registry answered HTTP 429.
    pub(super) fn slow_down(&self, now: Instant) {
        lock(&self.throttle).slow_down(now);
    }

    fn rest_left(&self, now: Instant) -> Duration {
        let not_before = *lock(&self.not_before);
        not_before.map_or(Duration::ZERO, |until| until.saturating_duration_since(now))
    }
}

impl Tokens {
    fn new(per_second: u32) -> Tokens {
        let burst = Duration::from_secs(1);
        Tokens { interval: burst / per_second.max(1), burst, full_at: None }
    }

    /// The time until a token is available.
    fn wait(&self, now: Instant) -> Duration {
        let empty_for = self.full_at.map_or(Duration::ZERO, |full_at| full_at.saturating_duration_since(now));
        (empty_for + self.interval).saturating_sub(self.burst)
    }

    fn take(&mut self, now: Instant) {
        self.full_at = Some(self.full_at.map_or(now, |full_at| full_at.max(now)) + self.interval);
    }
}

/// The priority of a reconcile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    /// A new or edited resource.
    Change,
    /// A periodic drift check.
    Drift,
}

/// The concurrency limit of one registry. Drift checks get at most half, so that changes do not queue behind them.
#[derive(Clone, Debug)]
pub struct Permits {
    all: Arc<Semaphore>,
    drift: Arc<Semaphore>,
    drift_rate: Arc<Bucket>,
    is_rate_lifted: Arc<AtomicBool>,
}

/// A concurrency permit, released on drop.
#[derive(Debug)]
pub struct Permit {
    _all: Option<OwnedSemaphorePermit>,
    _drift: Option<OwnedSemaphorePermit>,
}

impl Permits {
    /// Permits for `max_in_flight` pieces of work at once, at least 1.
    pub fn new(max_in_flight: usize) -> Permits {
        let all = max_in_flight.clamp(1, Semaphore::MAX_PERMITS);
        Permits {
            all: Arc::new(Semaphore::new(all)),
            drift: Arc::new(Semaphore::new(all.div_ceil(2))),
            drift_rate: Arc::new(Bucket::new(BACKGROUND_RATE)),
            is_rate_lifted: Arc::default(),
        }
    }

    pub(crate) fn lift_background_rate(&self) {
        self.is_rate_lifted.store(true, Ordering::Relaxed);
    }

    /// Waits for a permit. Within a priority, first come, first served.
    pub async fn acquire(&self, priority: Priority) -> Permit {
        let drift = match priority {
            Priority::Change => None,
            // Acquired first, so that drift checks cannot fill the shared queue.
            Priority::Drift => {
                if !self.is_rate_lifted.load(Ordering::Relaxed) {
                    self.drift_rate.take().await;
                }
                self.drift.clone().acquire_owned().await.ok()
            }
        };
        Permit { _all: self.all.clone().acquire_owned().await.ok(), _drift: drift }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn throttle_halves_the_rate_at_most_once_a_second_and_recovers() {
        let (mut throttle, start) = (Throttle { limit: 100, lowered: None }, Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        for (second, rate) in [(0, 50), (0, 50), (1, 25), (2, 13), (3, 7), (4, 5)] {
            throttle.slow_down(at(second));
            assert_eq!(throttle.rate(at(second)), rate);
        }
        assert_eq!([throttle.rate(at(14)), throttle.rate(at(1000))], [15, 100]);
    }
    use futures::FutureExt;
    use rstest::rstest;

    #[rstest]
    #[case::one_a_second(1)]
    #[case::five_a_second(5)]
    fn bucket_allows_a_one_second_burst_then_one_token_per_interval(#[case] per_second: u32) {
        let now = Instant::now();
        let mut tokens = Tokens::new(per_second);
        for _ in 0..per_second {
            assert_eq!(tokens.wait(now), Duration::ZERO);
            tokens.take(now);
        }
        let interval = Duration::from_secs(1) / per_second;
        assert_eq!(tokens.wait(now), interval);
        assert_eq!(tokens.wait(now + interval), Duration::ZERO);
        tokens.take(now + interval);
        assert_eq!(tokens.wait(now + interval), interval);
    }

    #[test]
    fn an_idle_bucket_holds_no_more_than_one_seconds_worth() {
        let start = Instant::now();
        let mut tokens = Tokens::new(2);
        tokens.take(start);
        let later = start + Duration::from_secs(3600);
        for _ in 0..2 {
            assert_eq!(tokens.wait(later), Duration::ZERO);
            tokens.take(later);
        }
        assert_eq!(tokens.wait(later), Duration::from_millis(500));
    }

    #[test]
    fn rate_limit_of_zero_is_raised_to_one_per_second() {
        assert_eq!(Tokens::new(0).interval, Duration::from_secs(1));
    }

    #[tokio::test]
    async fn retry_after_pauses_requests_for_at_most_a_minute() {
        let (bucket, now) = (Bucket::new(5), Instant::now());
        let later = |seconds| now + Duration::from_secs(seconds);
        assert_eq!(bucket.rest_left(now), Duration::ZERO);
        bucket.rest(Duration::from_secs(7), now);
        bucket.rest(Duration::from_secs(2), later(1));
        assert_eq!(bucket.rest_left(later(1)), Duration::from_secs(6), "the longer one counts");
        assert!(bucket.take().now_or_never().is_none(), "no token meanwhile");
        assert_eq!(bucket.rest_left(later(7)), Duration::ZERO);
        bucket.rest(Duration::from_secs(1_800_000_000), now);
        assert_eq!(bucket.rest_left(now), Duration::from_secs(60));
    }

    #[rstest]
    #[case(1, 1)]
    #[case(2, 1)]
    #[case(3, 2)]
    #[case(8, 4)]
    fn drift_checks_hold_at_most_half_of_the_permits(#[case] max: usize, #[case] drift_at_most: usize) {
        let permits = Permits::new(max);
        let mut held = Vec::new();
        while let Some(permit) = permits.acquire(Priority::Drift).now_or_never() {
            held.push(permit);
        }
        assert_eq!(held.len(), drift_at_most);
        let mut changes = Vec::new();
        while let Some(permit) = permits.acquire(Priority::Change).now_or_never() {
            changes.push(permit);
        }
        assert_eq!(changes.len(), max - drift_at_most);
        drop(held);
        assert!(permits.acquire(Priority::Change).now_or_never().is_some(), "a permit comes back on drop");
    }

    #[test]
    fn changes_may_hold_all_permits() {
        let permits = Permits::new(4);
        let held: Vec<_> = (0..4).map(|_| permits.acquire(Priority::Change).now_or_never().unwrap()).collect();
        assert!(permits.acquire(Priority::Change).now_or_never().is_none());
        drop(held);
        assert!(permits.acquire(Priority::Drift).now_or_never().is_some());
    }
}
