//! Exponential backoff for every retry. The random number is an argument, so that callers stay pure.

use std::time::Duration;

/// A delay that doubles from `first` up to `longest`.
pub struct Backoff {
    pub first: Duration,
    pub longest: Duration,
    /// The largest fraction by which jitter shortens a delay.
    pub jitter: f64,
}

impl Backoff {
    /// The delay after `retries` earlier retries. `random` is between 0 and 1.
    pub fn delay(&self, retries: u32, random: f64) -> Duration {
        let full = self.first.saturating_mul(2_u32.saturating_pow(retries)).min(self.longest);
        full.mul_f64(1.0 - self.jitter * random.clamp(0.0, 1.0))
    }
}
