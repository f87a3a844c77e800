//! Tracks subjects with a failed or timed-out write that the registry may still apply.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::sync::lock;

/// For how long a proxy or a registry may still apply a request after it has failed or timed out.
const WINDOW: Duration = Duration::from_secs(30);

/// Deadlines by subject name. The key omits the connection, which may be replaced before the write arrives.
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
    async fn late_write_is_expected_for_thirty_seconds() {
        let late = LateWrites::default();
        late.expect("orders");
        tokio::time::advance(Duration::from_secs(29)).await;
        assert!(late.is_expected("orders") && !late.is_expected("payments"));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(!late.is_expected("orders"));
    }
}
