//! Time limits that several kinds share.

use std::time::Duration;

/// A missing registry resource or input makes a resource Stalled after this long.
pub const MISSING_TIMEOUT: Duration = Duration::from_secs(30);

/// A missing registry resource is not reported for this long, because it may be applied last or deleted first.
pub const MISSING_REGISTRY_GRACE: Duration = Duration::from_secs(5);

/// A write that successful reads have not returned for this long counts as lost.
pub const READBACK_TIMEOUT: Duration = Duration::from_secs(10);

/// The time until the status for a missing registry resource next changes.
pub fn until_next_report(missed_for: Duration) -> Duration {
    let next = if missed_for < MISSING_REGISTRY_GRACE { MISSING_REGISTRY_GRACE } else { MISSING_TIMEOUT };
    next.saturating_sub(missed_for)
}
