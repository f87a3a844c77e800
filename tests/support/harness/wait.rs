//! Polling with a deadline.

use std::fmt::Display;
use std::time::{Duration, Instant};

/// The polling interval.
const PAUSE: Duration = Duration::from_millis(50);

/// Polls until the closure returns `Ok`. After `limit`, panics with the last `Err`.
pub async fn until<T, E: Display>(what: &str, limit: Duration, mut look: impl AsyncFnMut() -> Result<T, E>) -> T {
    let start = Instant::now();
    loop {
        match look().await {
            Ok(found) => return found,
            Err(missing) if start.elapsed() >= limit => panic!("waited {limit:?} for {what}: {missing}"),
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
    }
}
