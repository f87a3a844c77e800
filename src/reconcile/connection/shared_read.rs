//! Lets concurrent callers share one request, without giving any of them an answer from before it asked.

use tokio::sync::Mutex;
use tokio::time::Instant;

/// The last result, and when its request started.
pub(super) struct SharedRead<T>(Mutex<Option<(Instant, T)>>);

impl<T: Clone> SharedRead<T> {
    pub fn new() -> SharedRead<T> {
        SharedRead(Mutex::new(None))
    }

    /// Runs `read`, unless another caller has started one since this call.
    pub async fn get(&self, read: impl Future<Output = T>) -> T {
        let asked_at = Instant::now();
        let mut last = self.0.lock().await;
        if let Some((started_at, result)) = &*last
            && *started_at > asked_at
        {
            return result.clone();
        }
        let started_at = Instant::now();
        let result = read.await;
        *last = Some((started_at, result.clone()));
        result
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::time::Duration;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn callers_that_ask_during_a_request_share_the_next_one() {
        let shared = SharedRead::new();
        let requests = Cell::new(0);
        let read = async || {
            requests.set(requests.get() + 1);
            tokio::time::sleep(Duration::from_secs(1)).await;
            requests.get()
        };

        let results = futures::future::join_all((0..4).map(|_| shared.get(read()))).await;

        assert_eq!(results, [1, 2, 2, 2]);
        assert_eq!(shared.get(read()).await, 3);
    }
}
