//! The subjects that a write without an answer may still reach.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::sync::lock;

/// For how long a proxy or a registry may still apply a request after it has failed or timed out.
const WINDOW: Duration = Duration::from_secs(30);

/// By subject name alone, because a connection may be replaced meanwhile.
#[derive(Debug, Default)]
pub struct LateWrites(Mutex<HashMap<String, Instant>>);

impl LateWrites {
    pub fn expect(&self, subject: &str) {
        let mut all = lock(&self.0);
        all.retain(|_, since| since.elapsed() < WINDOW);
        all.insert(subject.to_owned(), Instant::now());
    }

    pub fn is_expected(&self, subject: &str) -> bool {
        lock(&self.0).get(subject).is_some_and(|since| since.elapsed() < WINDOW)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_write_is_expected_for_thirty_seconds() {
        let late = LateWrites::default();
        late.expect("orders");
        tokio::time::advance(Duration::from_secs(29)).await;
        assert!(late.is_expected("orders") && !late.is_expected("payments"));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(!late.is_expected("orders"));
    }
}
