//! Fetches one version, and separates permanent errors from transient ones.

use crate::reconcile::connection::Connection;
use crate::reconcile::error::Trouble;
use crate::registry::Stored;
use crate::schema::{Subject, Version};

/// A version, where it is there; or why it cannot be read and will not be by waiting: then it is not compared with, which
/// keeps nobody from registering.
pub(crate) async fn version_of(
    connection: &Connection,
    subject: &Subject,
    version: Version,
) -> Result<Result<Option<Stored>, String>, Trouble> {
    let result = connection.client.version(subject, version).await;
    readable(connection.track(result), || format!("version {version} of subject {}", subject.shown()))
}

/// Trouble that does not pass is told, the other is waited for.
pub(crate) fn readable<T>(result: Result<T, Trouble>, what: impl Fn() -> String) -> Result<Result<T, String>, Trouble> {
    match result {
        Err(trouble) if !trouble.passes => Ok(Err(format!("{} cannot be read: {}", what(), trouble.message))),
        other => other.map(Ok),
    }
}
