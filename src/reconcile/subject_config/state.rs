//! The in-memory state of one SubjectConfig between reconciles.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use crate::api::{Level, SubjectConfigStatus};
use crate::reconcile::WrittenStatus;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::settings::{LevelChange, Tracker};
use crate::schema::Version;

/// The in-memory state of one SubjectConfig between reconciles.
#[derive(Debug, Default)]
pub struct ConfigState {
    pub(crate) written: Option<WrittenStatus<SubjectConfigStatus>>,
    pub(crate) settings: Tracker,
    /// A write of the declared level that has not been reported yet.
    pub(crate) level_set: Option<LevelSet>,
    /// The generation at which the settings were last seen in effect.
    pub(crate) held_at: Option<i64>,
    /// The times at which the level was restored, including those in status.
    pub(crate) put_backs: Vec<Time>,
    /// The settings that the deletion policy has begun to reset.
    pub(crate) resetting: Option<String>,
    /// The earlier level, once the finalizer has restored it.
    pub(crate) restored_level: Option<LevelChange>,
    /// Since when the deletion policy has found no config.
    pub(crate) absent_since: Option<Instant>,
    /// The versions that were last looked up with normalization, and the result.
    pub(crate) hidden_versions: Option<(Vec<Version>, Vec<LookupProblem>)>,
}

/// A write of the declared level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelSet {
    pub level: Level,
    /// The subject's own level before the write.
    pub replaced: Option<Level>,
    /// Whether it undid another client's change.
    pub is_put_back: bool,
}
