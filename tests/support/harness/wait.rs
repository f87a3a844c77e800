//! Polling with a deadline.

use std::fmt::Display;
use std::time::{Duration, Instant};

/// The first and the longest polling interval. Long waits poll rarely, because many tests wait at once.
const FIRST_PAUSE: Duration = Duration::from_millis(20);
const LONGEST_PAUSE: Duration = Duration::from_millis(250);

/// The deadline of every wait. It only ends a test that hangs: a loaded machine needs a fraction of it.
pub const TIMEOUT: Duration = Duration::from_secs(150);

/// Polls until the closure returns `Ok`. After `limit`, panics with the last `Err`.
pub async fn until<T, E: Display>(what: &str, limit: Duration, mut look: impl AsyncFnMut() -> Result<T, E>) -> T {
    let start = Instant::now();
    loop {
        match look().await {
            Ok(found) => return found,
            Err(missing) if start.elapsed() >= limit => panic!("waited {limit:?} for {what}: {missing}"),
            Err(_) => tokio::time::sleep((start.elapsed() / 8).clamp(FIRST_PAUSE, LONGEST_PAUSE)).await,
        }
    }
}

/// Waits until the clock shows a later second than it does now. Kubernetes records times in whole seconds, so an object
/// that is created afterwards is younger than every existing one.
pub async fn until_next_second() {
    let second = || k8s_openapi::jiff::Timestamp::now().as_second();
    let start = second();
    until("the next second", TIMEOUT, async || (second() > start).then_some(()).ok_or("the clock stands still")).await;
}
