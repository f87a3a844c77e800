//! Keeps an outage of the API server from filling the log, because every watch and write then fails again and again.

use std::error::Error;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tokio::time::error::Elapsed;

use super::cache::api_reads::ReadError;
use super::report::status_write::StatusError;
use crate::sync::lock;

/// An outage gets one warning in this time.
const INTERVAL: Duration = Duration::from_secs(10);

/// Logs a failed request to the API server: as a warning, or at debug level if it only repeats that there is an outage.
macro_rules! log_failure {
    ($error:expr, $($fields_and_message:tt)+) => {
        if $crate::controller::api_failures::is_worth_a_warning(&$error) {
            tracing::warn!(error = %$error, $($fields_and_message)+)
        } else {
            tracing::debug!(error = %$error, $($fields_and_message)+)
        }
    };
}
pub(super) use log_failure;

pub fn is_worth_a_warning(error: &(dyn Error + 'static)) -> bool {
    !is_outage(error) || is_outage_warning_due()
}

/// Returns true at most once per [`INTERVAL`].
fn is_outage_warning_due() -> bool {
    static LAST_LOGGED: Mutex<Option<Instant>> = Mutex::new(None);
    let mut last_logged = lock(&LAST_LOGGED);
    let is_due = last_logged.is_none_or(|time| time.elapsed() >= INTERVAL);
    if is_due {
        *last_logged = Some(Instant::now());
    }
    is_due
}

/// Whether the API server as a whole is unavailable or overloaded, as opposed to rejecting this request.
pub fn is_outage(error: &(dyn Error + 'static)) -> bool {
    let is_unanswered = error.is::<Elapsed>()
        || matches!(error.downcast_ref(), Some(ReadError::Unavailable))
        || matches!(error.downcast_ref(), Some(StatusError::Timeout));
    if is_unanswered {
        return true;
    }
    let mut causes = std::iter::successors(Some(error), |&error| error.source());
    match causes.find_map(|cause| cause.downcast_ref::<kube::Error>()) {
        Some(kube::Error::Api(status)) => status.code == 429 || status.code >= 500,
        Some(kube::Error::Service(_) | kube::Error::HyperError(_) | kube::Error::ReadEvents(_)) => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use kube::runtime::watcher;

    use super::*;

    fn answer(code: u16) -> kube::Error {
        kube::Error::Api(Box::new(kube::core::Status { code, ..Default::default() }))
    }

    #[rstest::rstest]
    #[case::failing_watch(watcher::Error::InitialListFailed(answer(503)), true)]
    #[case::throttled_write(StatusError::Api(answer(429)), true)]
    #[case::silent_server(StatusError::Timeout, true)]
    #[case::unread_secret(ReadError::Unavailable, true)]
    #[case::forbidden_secret(ReadError::Forbidden, false)]
    #[case::invalid_status(StatusError::Api(answer(422)), false)]
    fn only_failures_of_the_whole_server_are_an_outage(#[case] error: impl Error + 'static, #[case] expected: bool) {
        assert_eq!(is_outage(&error), expected);
    }
}
