//! The in-memory state of one SubjectConfig between reconciles.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use crate::api::{Level, SubjectConfigStatus};
use crate::reconcile::common::written::Written;
use crate::reconcile::retry::Failures;
use crate::reconcile::settings::converge::Unconfirmed;

/// The in-memory state of one SubjectConfig between reconciles.
#[derive(Debug, Default)]
pub struct ConfigState {
    pub(crate) written: Option<Written<SubjectConfigStatus>>,
    /// An accepted write that has not been read back, and its time.
    pub(crate) unread: Option<(Set, Instant)>,
    /// A write that has just been read back.
    pub(crate) confirmed: Option<Set>,
    /// The generation at which the level was last seen in effect.
    pub(crate) held_at: Option<i64>,
    /// Restores that may not be in status yet.
    pub(crate) put_backs: Vec<Time>,
    pub(crate) unconfirmed: Unconfirmed,
    pub(crate) unconfirmed_unlock: Unconfirmed,
    /// Failed attempts to write the level.
    pub(crate) failures: Failures<Level>,
    /// The inherited settings of the last write, until they are read back.
    pub(crate) sent_settings: crate::registry::settings::Settings,
}

impl ConfigState {
    /// The age of the pending write. None once it is read back, or if another level is declared.
    pub(crate) fn unread_for(&mut self, desired: Option<Level>, in_force: Level, now: Instant) -> Option<Duration> {
        if let Some((set, _)) = self.unread.take_if(|(set, _)| desired != Some(set.level) || in_force == set.level) {
            self.confirmed = Some(set).filter(|_| desired == Some(in_force));
        }
        self.unread.map(|(_, since)| now.duration_since(since))
    }

    /// Records an accepted write.
    pub(crate) fn record_write(&mut self, set: Set, now: Instant) {
        self.unread = self.unread.filter(|(known, _)| known.level == set.level).or(Some((set, now)));
    }
}

/// A written level, and the one that it replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Set {
    pub(crate) level: Level,
    pub(crate) found: Level,
    /// Whether the replaced level was the subject's own.
    pub(crate) own: bool,
}
