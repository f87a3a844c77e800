//! The result of a connection's backups so far.

use k8s_openapi::jiff::Timestamp;

use crate::api::BackupStatus;

/// Empty until the first attempt has ended.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BackupReport {
    pub stored: Option<BackupStatus>,
    /// What the stored backup does not hold.
    pub gaps: Vec<String>,
    /// When the registry was last found to equal the stored backup.
    pub confirmed_at: Option<Timestamp>,
    /// Why the last attempt failed.
    pub failure: Option<String>,
    /// Why old backups could not be deleted.
    pub unpruned: Option<String>,
    /// Whether another registry resource writes to the same prefix.
    pub is_prefix_shared: bool,
}
