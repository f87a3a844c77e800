//! Lets finalizers use the credentials of a Secret that was deleted together with its registry resource.
//!
//! One `kubectl delete` removes both in any order, and the operator can notice the Secret's deletion first either way.

use std::time::Duration;

use tokio::time::Instant;

use crate::registry::auth::Credentials;

/// The last working credentials. No request uses them while the registry resource exists.
pub(super) struct DeletedSecret {
    credentials: Credentials,
    /// When a read last found the Secret. Its deletion may be noticed much later, after an API server outage.
    found_at: Instant,
}

impl DeletedSecret {
    pub(super) fn new(credentials: Credentials, found_at: Instant) -> DeletedSecret {
        DeletedSecret { credentials, found_at }
    }

    /// Returns the credentials if the registry resource was deleted less than `window` after the Secret was last found.
    pub(super) fn if_deleted_with(self, registry_deleted_at: Instant, window: Duration) -> Option<Credentials> {
        if registry_deleted_at < self.found_at + window { Some(self.credentials) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::registry_deleted_first(-1, true)]
    #[case::soon_after(9, true)]
    #[case::later(10, false)]
    fn secret_counts_as_deleted_with_its_registry_within_the_window(
        #[case] seconds_later: i64,
        #[case] expected: bool,
    ) {
        let start = Instant::now();
        let at = |seconds: i64| start + Duration::from_secs((60 + seconds).unsigned_abs());
        let secret = DeletedSecret::new(Credentials::default(), at(0));
        assert_eq!(secret.if_deleted_with(at(seconds_later), Duration::from_secs(10)).is_some(), expected);
    }
}
