//! The in-memory state of one SubjectConfig between reconciles.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use crate::api::{Level, SubjectConfigStatus};
use crate::reconcile::retry::Failures;
use crate::reconcile::written::Written;

/// What this process remembers of one SubjectConfig.
#[derive(Debug, Default)]
pub struct ConfigMemory {
    pub(crate) written: Option<Written<SubjectConfigStatus>>,
    /// A level that the registry took and that no reading showed yet, and since when.
    pub(crate) unread: Option<(Set, Instant)>,
    /// Such a level, when it first shows.
    pub(crate) shown: Option<Set>,
    /// The generation at which the level was last seen in force.
    pub(crate) held_at: Option<i64>,
    /// When someone else's level was changed back, which a status may not tell yet.
    pub(crate) put_backs: Vec<Time>,
    /// How the registry failed over a level.
    pub(crate) failures: Failures<Level>,
    /// The inherited settings of the last write, until they are read back.
    pub(crate) sent_settings: crate::registry::settings::Settings,
}

impl ConfigMemory {
    /// How long a level that the registry took has not shown; none where it shows, or where another one is asked for.
    pub(crate) fn unread_for(&mut self, wanted: Option<Level>, in_force: Level, now: Instant) -> Option<Duration> {
        if let Some((set, _)) = self.unread.take_if(|(set, _)| wanted != Some(set.level) || in_force == set.level) {
            self.shown = Some(set).filter(|_| wanted == Some(in_force));
        }
        self.unread.map(|(_, since)| now.duration_since(since))
    }

    /// The registry took a level.
    pub(crate) fn took(&mut self, set: Set, now: Instant) {
        self.unread = self.unread.filter(|(known, _)| known.level == set.level).or(Some((set, now)));
    }
}

/// A level that was sent to the registry, and the one that was in force before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Set {
    pub(crate) level: Level,
    pub(crate) found: Level,
    /// Whether that was the subject's own.
    pub(crate) own: bool,
}
