//! Lets finalizers use the credentials of a Secret that was deleted together with its registry resource.
//!
//! One `kubectl delete` removes both in any order, and the operator can notice the Secret's deletion first either way.

use std::time::Duration;

use tokio::time::Instant;

use super::Connection;
use crate::registry::auth::Credentials;

/// The last working credentials. No request uses them while the registry resource exists.
pub(super) struct DeletedSecret {
    credentials: Credentials,
    noticed_at: Instant,
}

impl DeletedSecret {
    fn was_deleted_with(&self, registry_deleted_at: Instant, window: Duration) -> bool {
        registry_deleted_at < self.noticed_at + window
    }
}

impl Connection {
    /// Sets aside the credentials of a Secret that has just been deleted.
    pub(crate) fn set_aside(&self, credentials: Credentials) {
        self.state().deleted_secret = Some(DeletedSecret { credentials, noticed_at: Instant::now() });
    }

    /// Uses those credentials again, if the registry resource was deleted soon after the Secret.
    pub(crate) fn resume_for_finalizers(&self, registry_deleted_at: Instant) {
        let secret = self.state().deleted_secret.take();
        let window = self.timings.deleted_together;
        if let Some(secret) = secret.filter(|secret| secret.was_deleted_with(registry_deleted_at, window)) {
            self.set_credentials(Ok(secret.credentials));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reconcile::Timings;

    #[rstest::rstest]
    #[case::registry_deleted_first(-1, true)]
    #[case::soon_after(9, true)]
    #[case::later(10, false)]
    fn secret_counts_as_deleted_with_its_registry_for_ten_seconds(#[case] seconds_later: i64, #[case] expected: bool) {
        let start = Instant::now();
        let at = |seconds: i64| start + Duration::from_secs((60 + seconds).unsigned_abs());
        let secret = DeletedSecret { credentials: Credentials::default(), noticed_at: at(0) };
        assert_eq!(secret.was_deleted_with(at(seconds_later), Timings::REAL.deleted_together), expected);
    }
}
