//! The circuit breaker of a registry. A pure state machine: time and jitter are arguments.

use std::time::{Duration, Instant};

use crate::backoff::Backoff;

/// The number of consecutive failures that opens the breaker.
const FAILURES: u32 = 3;
/// The delay before each trial request.
const PAUSE: Backoff = Backoff { first: Duration::from_secs(1), longest: Duration::from_secs(10), jitter: 0.5 };
/// A trial request expires after this long, so that a cancelled one cannot keep the breaker open.
const TRIAL: Duration = Duration::from_secs(60);

/// The circuit breaker of one registry.
///
/// Three consecutive failures open it. After a delay it allows one trial request: success closes it, and failure
/// doubles the delay, up to ten seconds. Results of requests that were in flight when it opened are ignored.
#[derive(Clone, Debug)]
pub struct Breaker(BreakerState);

#[derive(Clone, Copy, Debug)]
enum BreakerState {
    Closed { failures: u32 },
    Open { trials: u32, until: Instant },
    Trial { trials: u32, until: Instant },
}

impl Default for Breaker {
    fn default() -> Self {
        Breaker(BreakerState::Closed { failures: 0 })
    }
}

impl Breaker {
    /// A closed breaker.
    pub fn new() -> Breaker {
        Breaker::default()
    }

    /// Records any response that shows the registry is up.
    pub fn on_success(&mut self) {
        match self.0 {
            BreakerState::Closed { .. } | BreakerState::Trial { .. } => *self = Breaker::default(),
            BreakerState::Open { .. } => {}
        }
    }

    /// Records a failure for which [`crate::registry::RegistryError::hits_breaker`] is true. `jitter`, from 0 to 1,
    /// shortens the delay by up to half.
    pub fn on_failure(&mut self, now: Instant, jitter: f64) {
        let trials = match self.0 {
            BreakerState::Closed { failures } if failures + 1 < FAILURES => {
                self.0 = BreakerState::Closed { failures: failures + 1 };
                return;
            }
            BreakerState::Closed { .. } => 0,
            BreakerState::Open { .. } => return,
            BreakerState::Trial { trials, .. } => trials.saturating_add(1),
        };
        self.0 = BreakerState::Open { trials, until: now + PAUSE.delay(trials, jitter) };
    }

    /// Whether a request is allowed. While open, returns true once per delay, for the trial.
    pub fn may_call(&mut self, now: Instant) -> bool {
        match self.0 {
            BreakerState::Closed { .. } => true,
            BreakerState::Open { until, .. } | BreakerState::Trial { until, .. } if now < until => false,
            BreakerState::Open { trials, .. } | BreakerState::Trial { trials, .. } => {
                self.0 = BreakerState::Trial { trials, until: now + TRIAL };
                true
            }
        }
    }

    /// Whether the breaker is open or half-open.
    pub fn is_open(&self) -> bool {
        !matches!(self.0, BreakerState::Closed { .. })
    }

    /// The time of the next trial request. None while closed.
    pub fn next_trial(&self) -> Option<Instant> {
        match self.0 {
            BreakerState::Closed { .. } => None,
            BreakerState::Open { until, .. } | BreakerState::Trial { until, .. } => Some(until),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds(seconds: f64) -> Duration {
        Duration::from_secs_f64(seconds)
    }

    /// A breaker that opened at `now`, without jitter.
    fn opened(now: Instant) -> Breaker {
        let mut breaker = Breaker::new();
        for _ in 0..3 {
            breaker.on_failure(now, 0.0);
        }
        breaker
    }

    #[test]
    fn three_consecutive_failures_open_the_breaker() {
        let now = Instant::now();
        let mut breaker = Breaker::new();
        breaker.on_failure(now, 0.0);
        breaker.on_failure(now, 0.0);
        assert!(breaker.may_call(now) && !breaker.is_open());
        breaker.on_failure(now, 0.0);
        assert!(!breaker.may_call(now) && breaker.is_open());
    }

    #[test]
    fn success_between_failures_keeps_the_breaker_closed() {
        let now = Instant::now();
        let mut breaker = Breaker::new();
        for _ in 0..10 {
            breaker.on_failure(now, 0.0);
            breaker.on_failure(now, 0.0);
            breaker.on_success();
        }
        assert!(breaker.may_call(now));
    }

    #[test]
    fn open_breaker_allows_a_single_trial_after_one_second() {
        let now = Instant::now();
        let mut breaker = opened(now);
        assert!(!breaker.may_call(now + seconds(0.99)));
        assert!(breaker.may_call(now + seconds(1.0)));
        assert!(!breaker.may_call(now + seconds(1.0)));
        breaker.on_success();
        assert!(breaker.may_call(now + seconds(1.0)) && !breaker.is_open());
    }

    #[test]
    fn failed_trials_double_the_pause_up_to_ten_seconds() {
        let mut now = Instant::now();
        let mut breaker = opened(now);
        for pause in [1.0, 2.0, 4.0, 8.0, 10.0, 10.0] {
            assert_eq!(breaker.next_trial(), Some(now + seconds(pause)));
            now += seconds(pause);
            assert!(breaker.may_call(now));
            breaker.on_failure(now, 0.0);
        }
    }

    #[test]
    fn jitter_shortens_the_pause_by_up_to_a_half() {
        let now = Instant::now();
        for (jitter, pause) in [(0.0, 1.0), (0.5, 0.75), (1.0, 0.5), (7.0, 0.5)] {
            let mut breaker = Breaker::new();
            for _ in 0..3 {
                breaker.on_failure(now, jitter);
            }
            assert_eq!(breaker.next_trial(), Some(now + seconds(pause)));
        }
    }

    #[test]
    fn results_of_in_flight_requests_do_not_affect_an_open_breaker() {
        let now = Instant::now();
        let mut breaker = opened(now);
        for _ in 0..100 {
            breaker.on_failure(now + seconds(0.5), 0.0);
            breaker.on_success();
        }
        assert!(breaker.is_open());
        assert_eq!(breaker.next_trial(), Some(now + seconds(1.0)));
    }

    #[test]
    fn trial_without_a_result_expires_after_a_minute() {
        let now = Instant::now();
        let mut breaker = opened(now);
        assert!(breaker.may_call(now + seconds(1.0)));
        assert!(!breaker.may_call(now + seconds(60.0)));
        assert!(breaker.may_call(now + seconds(61.0)));
    }
}
