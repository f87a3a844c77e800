//! Exponential backoff for every retry. The random number is an argument, so that callers stay pure.

use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBuilder};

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
        let delays =
            ExponentialBuilder::new().with_min_delay(self.first).with_max_delay(self.longest).with_max_times(32);
        let full = delays.build().nth(retries as usize).unwrap_or(self.longest);
        full.mul_f64(1.0 - self.jitter * random.clamp(0.0, 1.0))
    }
}
