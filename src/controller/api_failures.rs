//! Keeps an outage of the API server from filling the log, because every watch and write then fails again and again.

use std::error::Error;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use crate::sync::lock;

/// An outage gets one line in this time.
const INTERVAL: Duration = Duration::from_secs(10);

/// Whether to log this failed request to the API server. The first failure of an outage stands for those that follow.
pub fn is_worth_logging(error: &(dyn Error + 'static)) -> bool {
    static LAST_LOGGED: Mutex<Option<Instant>> = Mutex::new(None);
    if !is_outage(error) {
        return true;
    }
    let mut last_logged = lock(&LAST_LOGGED);
    let is_due = last_logged.is_none_or(|time| time.elapsed() >= INTERVAL);
    if is_due {
        *last_logged = Some(Instant::now());
    }
    is_due
}

/// Whether the failure says nothing about this request in particular.
fn is_outage(error: &(dyn Error + 'static)) -> bool {
    let mut causes = std::iter::successors(Some(error), |&error| error.source());
    match causes.find_map(|cause| cause.downcast_ref::<kube::Error>()) {
        Some(kube::Error::Api(status)) => status.code == 429 || status.code >= 500,
        Some(kube::Error::Service(_) | kube::Error::HyperError(_) | kube::Error::ReadEvents(_)) => true,
        _ => false,
    }
}
