//! Tracks subjects with a failed or timed-out write that the registry may still apply.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::sync::lock;

/// Deadlines by subject name. The key omits the connection, which may be replaced before the write arrives.
#[derive(Debug, Default)]
pub struct LateWrites(Mutex<HashMap<String, Instant>>);

impl LateWrites {
    /// Notes that a write to the subject may arrive within `window`.
    pub fn expect(&self, subject: &str, window: Duration) {
        let now = Instant::now();
        let mut all = lock(&self.0);
        all.retain(|_, deadline| now < *deadline);
        all.insert(subject.to_owned(), now + window);
    }

    pub fn is_expected(&self, subject: &str) -> bool {
        lock(&self.0).get(subject).is_some_and(|deadline| Instant::now() < *deadline)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reconcile::Timings;

    #[tokio::test(start_paused = true)]
    async fn late_write_is_expected_for_ninety_seconds() {
        let late = LateWrites::default();
        late.expect("orders", Timings::REAL.late_write_window);
        tokio::time::advance(Duration::from_secs(89)).await;
        assert!(late.is_expected("orders") && !late.is_expected("payments"));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(!late.is_expected("orders"));
    }
}
