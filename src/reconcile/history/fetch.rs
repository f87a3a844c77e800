//! Fetches one version, and separates permanent errors from transient ones.

use crate::reconcile::{Connection, Result};
use crate::registry::Stored;
use crate::schema::{Subject, Version};

/// Fetches a version. A permanent error is the inner `Err`: it skips the comparison but does not block registering.
pub(crate) async fn version_of(
    connection: &Connection,
    subject: &Subject,
    version: Version,
) -> Result<Result<Option<Stored>, String>> {
    readable(connection.version(subject, version).await, || format!("version {version} of subject {}", subject.shown()))
}

/// Moves a permanent error into the inner `Result`. Transient errors stay outside and are retried.
pub(crate) fn readable<T>(result: Result<T>, what: impl Fn() -> String) -> Result<Result<T, String>> {
    match result {
        Err(failure) if !failure.passes => Ok(Err(format!("{} cannot be read: {}", what(), failure.message))),
        other => other.map(Ok),
    }
}
